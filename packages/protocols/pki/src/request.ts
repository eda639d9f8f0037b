import { createPrivateKey, createPublicKey, sign, verify } from 'node:crypto';
import { Attributes, CertificationRequest, CertificationRequestInfo } from '@peculiar/asn1-csr';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import {
  AlgorithmIdentifier,
  Attribute,
  Extension,
  Extensions,
  id_ce_subjectAltName,
  SubjectAlternativeName,
  SubjectPublicKeyInfo,
} from '@peculiar/asn1-x509';
import { CodedError, getOwn } from '@trireme/base';
import { publicKeyOf } from './keys.ts';
import { fromPem, toPem } from './pem.ts';
import { type AlternativeNames, alternativeNamesOf, generalNames, nameOf, type Subject, subjectOf } from './subject.ts';

const ecdsaWithSha256 = '1.2.840.10045.4.3.2';
/** The hash of each signature algorithm. Ed25519 has its own. */
const hashes: Readonly<Record<string, string | null>> = {
  [ecdsaWithSha256]: 'sha256',
  '1.2.840.10045.4.3.3': 'sha384',
  '1.2.840.10045.4.3.4': 'sha512',
  '1.2.840.113549.1.1.11': 'sha256',
  '1.2.840.113549.1.1.12': 'sha384',
  '1.2.840.113549.1.1.13': 'sha512',
  '1.3.101.112': null,
};
/** How keys other than EC keys sign. */
const algorithms: Readonly<Record<string, string>> = { rsa: '1.2.840.113549.1.1.11', ed25519: '1.3.101.112' };
const extensionRequestOid = '1.2.840.113549.1.9.14';

/** The content of a signing request (PKCS #10). The CA decides which parts to grant. */
export interface SigningRequest {
  readonly subject: Subject;
  readonly names: AlternativeNames;
  readonly publicKeyPem: string;
}

export function createSigningRequest(privateKeyPem: string, subject: Subject, names: AlternativeNames = {}): string {
  const san = new Extension({
    extnID: id_ce_subjectAltName,
    extnValue: new OctetString(AsnConvert.serialize(new SubjectAlternativeName(generalNames(names)))),
  });
  const extensionRequest = new Attribute({
    type: extensionRequestOid,
    values: [AsnConvert.serialize(new Extensions([san]))],
  });
  const hasNames = generalNames(names).length > 0;
  const info = new CertificationRequestInfo({
    subject: nameOf(subject),
    subjectPKInfo: AsnConvert.parse(fromPem(publicKeyOf(privateKeyPem), 'PUBLIC KEY'), SubjectPublicKeyInfo),
    attributes: new Attributes(hasNames ? [extensionRequest] : []),
  });
  const key = createPrivateKey(privateKeyPem);
  const algorithm = algorithms[key.asymmetricKeyType ?? ''] ?? ecdsaWithSha256;
  const signature = sign(getOwn(hashes, algorithm), Buffer.from(AsnConvert.serialize(info)), key);
  const request = new CertificationRequest({
    certificationRequestInfo: info,
    signatureAlgorithm: new AlgorithmIdentifier({
      algorithm,
      ...(key.asymmetricKeyType === 'rsa' && { parameters: null }),
    }),
    signature: new Uint8Array(signature).buffer,
  });
  return toPem(AsnConvert.serialize(request), 'CERTIFICATE REQUEST');
}

/** Reads a request and verifies that its author has the private key. Throws 'invalid-request'. */
export function readSigningRequest(pem: string): SigningRequest {
  const { isSigned, ...request } = inspectSigningRequest(pem);
  if (isSigned) return request;
  throw new CodedError('invalid-request', 'read signing request: its signature does not match its public key');
}

/** As `readSigningRequest`, but returns a request with a wrong signature too. */
export function inspectSigningRequest(pem: string): SigningRequest & { readonly isSigned: boolean } {
  const request = parse(pem);
  const info = request.certificationRequestInfo;
  const publicKeyPem = toPem(AsnConvert.serialize(info.subjectPKInfo), 'PUBLIC KEY');
  const signed = Buffer.from(request.certificationRequestInfoRaw ?? AsnConvert.serialize(info));
  const { algorithm } = request.signatureAlgorithm;
  const hash = getOwn(hashes, algorithm);
  if (hash === undefined) {
    throw new CodedError(
      'invalid-request',
      `read signing request: the signature algorithm ${algorithm} is not supported`,
    );
  }
  const isSigned = verify(hash, signed, createPublicKey(publicKeyPem), Buffer.from(request.signature));
  return { subject: subjectOf(info.subject), names: askedNames(info), publicKeyPem, isSigned };
}

function parse(pem: string): CertificationRequest {
  try {
    return AsnConvert.parse(fromPem(pem, 'CERTIFICATE REQUEST'), CertificationRequest);
  } catch (cause) {
    throw new CodedError('invalid-request', 'read signing request: this is not a PEM encoded PKCS #10 request', {
      cause,
    });
  }
}

function askedNames(info: CertificationRequestInfo): AlternativeNames {
  for (const attribute of info.attributes) {
    if (attribute.type !== extensionRequestOid || !attribute.values[0]) continue;
    for (const extension of AsnConvert.parse(attribute.values[0], Extensions)) {
      if (extension.extnID !== id_ce_subjectAltName) continue;
      return alternativeNamesOf(AsnConvert.parse(extension.extnValue.buffer, SubjectAlternativeName));
    }
  }
  return {};
}
