import { createHash, createPrivateKey, randomBytes, sign } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import {
  AlgorithmIdentifier,
  AuthorityKeyIdentifier,
  BasicConstraints,
  Certificate,
  ExtendedKeyUsage,
  Extension,
  Extensions,
  id_ce_authorityKeyIdentifier,
  id_ce_basicConstraints,
  id_ce_extKeyUsage,
  id_ce_keyUsage,
  id_ce_subjectAltName,
  id_ce_subjectKeyIdentifier,
  id_kp_clientAuth,
  id_kp_serverAuth,
  KeyIdentifier,
  KeyUsage,
  KeyUsageFlags,
  SubjectAlternativeName,
  SubjectKeyIdentifier,
  SubjectPublicKeyInfo,
  TBSCertificate,
  Validity,
} from '@peculiar/asn1-x509';
import { dayMs, invariant } from '@trireme/base';
import { generateKeyPair, type KeyPair, publicKeyOf } from './keys.ts';
import { fromPem, toPem } from './pem.ts';
import { type AlternativeNames, generalNames, nameOf, type Subject, subjectOf } from './subject.ts';

/** A CA with its key, which never leaves the members. */
export interface Ca {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

export interface Issued {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

export interface IssueOptions {
  readonly subject: Subject;
  readonly usages: readonly ('server' | 'client')[];
  readonly names?: AlternativeNames;
  readonly validDays: number;
  /** Milliseconds since the epoch. The certificate is valid from five minutes earlier, so that slow clocks accept it. */
  readonly nowMs: number;
  /** An earlier start of its validity. */
  readonly validFromMs?: number | undefined;
}

const ecdsaWithSha256 = '1.2.840.10045.4.3.2';
const rsaWithSha256 = '1.2.840.113549.1.1.11';
export const clockSlackMs = 300_000;

/** Creates a self-signed CA with a P-256 key: `keys`, or a new one. */
export async function createCa(
  options: Pick<IssueOptions, 'subject' | 'validDays' | 'nowMs'> & { readonly keys?: KeyPair },
): Promise<Ca> {
  const keys = options.keys ?? (await generateKeyPair('ec'));
  const certificatePem = signCertificate({
    ...options,
    publicKeyPem: keys.publicKeyPem,
    issuer: options.subject,
    issuerKeyPem: keys.privateKeyPem,
    extensions: caExtensions(),
  });
  return { certificatePem, privateKeyPem: keys.privateKeyPem };
}

/**
 * Signs a new CA with the present one. A server that shows this certificate after its own is accepted by clients that trust
 * only the present CA.
 */
export function crossSign(
  present: Ca,
  next: Pick<Ca, 'certificatePem' | 'privateKeyPem'>,
  options: Pick<IssueOptions, 'validDays' | 'nowMs'>,
): string {
  // The CA of another distribution may compute the identifier of its key differently.
  const known = certificateOf(present).extensions?.find(({ extnID }) => extnID === id_ce_subjectKeyIdentifier);
  return signCertificate({
    ...options,
    subject: subjectOf(certificateOf(next).subject),
    publicKeyPem: publicKeyOf(next.privateKeyPem),
    issuerName: certificateOf(present).subject,
    issuerKeyPem: present.privateKeyPem,
    issuerKeyId: known && AsnConvert.parse(known.extnValue.buffer, SubjectKeyIdentifier).buffer,
    extensions: caExtensions(),
  });
}

function caExtensions(): readonly Extension[] {
  const usage = KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign | KeyUsageFlags.digitalSignature;
  return [
    extension(id_ce_basicConstraints, new BasicConstraints({ cA: true }), true),
    extension(id_ce_keyUsage, new KeyUsage(usage), true),
  ];
}

/** Whether the basic constraints of a certificate in DER name it a CA, whatever its key usage is. */
export function hasCaBit(der: Uint8Array): boolean {
  const { extensions } = AsnConvert.parse(bufferOf(der), Certificate).tbsCertificate;
  const found = extensions?.find(({ extnID }) => extnID === id_ce_basicConstraints);
  return found !== undefined && AsnConvert.parse(found.extnValue.buffer, BasicConstraints).cA;
}

function certificateOf({ certificatePem }: Pick<Ca, 'certificatePem'>): TBSCertificate {
  return AsnConvert.parse(fromPem(certificatePem, 'CERTIFICATE'), Certificate).tbsCertificate;
}

/** Creates a key and a certificate for it. */
export async function issue(ca: Ca, options: IssueOptions): Promise<Issued> {
  const keys = await generateKeyPair('ec');
  return { certificatePem: certify(ca, keys.publicKeyPem, options), privateKeyPem: keys.privateKeyPem };
}

/** Signs a certificate for a public key. The owner keeps the private key. */
export function certify(ca: Ca, publicKeyPem: string, options: IssueOptions): string {
  const usages = options.usages.map((usage) => (usage === 'server' ? id_kp_serverAuth : id_kp_clientAuth));
  const names = generalNames(options.names ?? {});
  return signCertificate({
    ...options,
    publicKeyPem,
    issuerName: certificateOf(ca).subject,
    issuerKeyPem: ca.privateKeyPem,
    extensions: [
      extension(id_ce_basicConstraints, new BasicConstraints({ cA: false }), true),
      extension(id_ce_keyUsage, new KeyUsage(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment), true),
      extension(id_ce_extKeyUsage, new ExtendedKeyUsage(usages)),
      ...(names.length > 0 ? [extension(id_ce_subjectAltName, new SubjectAlternativeName(names))] : []),
    ],
  });
}

interface SigningInput {
  readonly subject: Subject;
  readonly publicKeyPem: string;
  readonly issuer?: Subject;
  readonly issuerName?: TBSCertificate['issuer'];
  readonly issuerKeyPem: string;
  readonly issuerKeyId?: ArrayBuffer | undefined;
  readonly extensions: readonly Extension[];
  readonly validDays: number;
  readonly nowMs: number;
  readonly validFromMs?: number | undefined;
}

function signCertificate(input: SigningInput): string {
  const issuerName = input.issuerName ?? (input.issuer && nameOf(input.issuer));
  invariant(issuerName, 'a certificate needs an issuer');
  const subjectKey = AsnConvert.parse(fromPem(input.publicKeyPem, 'PUBLIC KEY'), SubjectPublicKeyInfo);
  const issuerKey = AsnConvert.parse(fromPem(publicKeyOf(input.issuerKeyPem), 'PUBLIC KEY'), SubjectPublicKeyInfo);
  const key = createPrivateKey(input.issuerKeyPem);
  const isRsa = key.asymmetricKeyType === 'rsa';
  invariant(isRsa || key.asymmetricKeyType === 'ec', 'CAs sign with EC or RSA keys');
  const algorithm = new AlgorithmIdentifier(
    isRsa ? { algorithm: rsaWithSha256, parameters: null } : { algorithm: ecdsaWithSha256 },
  );
  const tbs = new TBSCertificate({
    version: 2,
    serialNumber: serialNumber(),
    signature: algorithm,
    issuer: issuerName,
    validity: new Validity({
      notBefore: wholeSeconds(input.validFromMs ?? input.nowMs - clockSlackMs),
      notAfter: wholeSeconds(input.nowMs + input.validDays * dayMs),
    }),
    subject: nameOf(input.subject),
    subjectPublicKeyInfo: subjectKey,
    extensions: new Extensions([
      ...input.extensions,
      extension(id_ce_subjectKeyIdentifier, new SubjectKeyIdentifier(keyIdentifier(subjectKey))),
      extension(
        id_ce_authorityKeyIdentifier,
        new AuthorityKeyIdentifier({ keyIdentifier: new KeyIdentifier(input.issuerKeyId ?? keyIdentifier(issuerKey)) }),
      ),
    ]),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbs)), key);
  const certificate = new Certificate({
    tbsCertificate: tbs,
    signatureAlgorithm: algorithm,
    signatureValue: bufferOf(signature),
  });
  return toPem(AsnConvert.serialize(certificate), 'CERTIFICATE');
}

function extension(id: string, value: object, critical = false): Extension {
  return new Extension({ extnID: id, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

function keyIdentifier(key: SubjectPublicKeyInfo): ArrayBuffer {
  return bufferOf(createHash('sha1').update(Buffer.from(key.subjectPublicKey)).digest());
}

/** A positive random number of 127 bits, which is unique without a record of issued numbers. */
function serialNumber(): ArrayBuffer {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bufferOf(bytes);
}

function bufferOf(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}

function wholeSeconds(ms: number): Date {
  return new Date(Math.floor(ms / 1000) * 1000);
}
