import { type FieldError, fieldErrors, isConditionTrue, parseTime, statusErrors } from '@trireme/api-machinery';
import { emptyBytes, fromBase64, fromUtf8, hourMs, pemBlocks } from '@trireme/base';
import { podKeyTypes } from '@trireme/kinds';
import type { CertificateFacts, PodCertificates, Time } from '@trireme/ports';
import { clustertrustbundles, podcertificaterequests } from '@trireme/schema/resources';
import type {
  CertificateSigningRequest,
  ClusterTrustBundle,
  PodCertificateRequest,
} from '@trireme/schema/types/certificates/v1';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.ts';
import { isOf, isOfRequests } from './certificate-request.ts';

/**
 * The rules of trust bundles and issued certificates that take cryptography. A server without it warns that it has not checked
 * a ClusterTrustBundle or a PodCertificateRequest.
 */
export function certificateContent(tools: PodCertificates | undefined, time: Time): AdmissionPlugin {
  return {
    name: 'CertificateContent',
    handles: ({ kind, operation, subresource }) =>
      isOfRequests(kind)
        ? tools !== undefined && subresource === 'status'
        : operation !== 'DELETE' && (isOf(clustertrustbundles, kind) || isOf(podcertificaterequests, kind)),
    async validate(request) {
      const { kind, name, warnings } = request;
      if (!tools) warnings.push('this server cannot read certificates, so it has checked only their form');
      const errors = tools ? await errorsOf(tools, request, time.now()) : [];
      if (errors.length > 0) throw statusErrors.invalid(kind.ref, name, errors);
    },
  };
}

async function errorsOf(
  tools: PodCertificates,
  request: AdmissionRequest,
  nowMs: number,
): Promise<readonly FieldError[]> {
  if (isOfRequests(request.kind)) return await issuedErrors(tools, request);
  if (isOf(clustertrustbundles, request.kind)) {
    const [text, before] = [request.object, request.old].map(
      (each) => (each as ClusterTrustBundle | undefined)?.spec.trustBundle,
    );
    return text === before ? [] : await anchorErrors(tools, text ?? '');
  }
  const [object, old] = [request.object as PodCertificateRequest, request.old as PodCertificateRequest | undefined];
  const isIssued = ({ status }: PodCertificateRequest): boolean => isConditionTrue(status?.conditions, 'Issued');
  if (old && (isIssued(old) || !isIssued(object))) return [];
  const error = old ? await chainError(tools, object, nowMs) : await keyError(tools, object);
  return error ? [error] : [];
}

const readAll = (tools: PodCertificates, text: string): Promise<(CertificateFacts | undefined)[]> =>
  Promise.all(pemBlocks(text).map(({ base64 }) => tools.readCertificate(base64)));

async function issuedErrors(tools: PodCertificates, { object, old }: AdmissionRequest): Promise<readonly FieldError[]> {
  const [base64 = '', before = ''] = [object, old].map(
    (each) => (each as CertificateSigningRequest).status?.certificate,
  );
  const chain = base64 === before ? [] : await readAll(tools, fromUtf8(fromBase64(base64) ?? emptyBytes));
  if (!chain.includes(undefined)) return [];
  return [fieldErrors.invalid('status.certificate', '<certificate data>', 'x509: malformed certificate')];
}

async function anchorErrors(tools: PodCertificates, text: string): Promise<readonly FieldError[]> {
  return (await readAll(tools, text)).flatMap((anchor, i) => {
    const problem = anchor ? 'does not have the CA bit set' : 'does not parse as X.509';
    return anchor?.isCa ? [] : [fieldErrors.invalid('spec.trustBundle', '<value omitted>', `entry ${i} ${problem}`)];
  });
}

async function keyError(tools: PodCertificates, { spec }: PodCertificateRequest): Promise<FieldError | undefined> {
  const invalid = (detail: string, value?: string) => fieldErrors.invalid('spec.stubPKCS10Request', value, detail);
  const key = await tools.readRequest(spec.stubPKCS10Request);
  if (!key) return invalid('must be a valid PKCS#10 CSR');
  const { keyType, isSigned } = key;
  if (podKeyTypes.includes(keyType)) return isSigned ? undefined : invalid('invalid signature');
  if (/^RSA\d/.test(keyType))
    return invalid('RSA keys must have modulus size 3072 or 4096', `${keyType.slice(3)}-bit modulus`);
  if (keyType.startsWith('ECDSA')) return invalid('elliptic public keys must use curve P256, P384, or P521', keyType);
  return invalid('unknown public key type; supported types are Ed25519, ECDSA, and RSA');
}

const clockSkewMs = 300_000;

async function chainError(
  tools: PodCertificates,
  { spec, status = {} }: PodCertificateRequest,
  nowMs: number,
): Promise<FieldError | undefined> {
  const invalid = (field: keyof typeof status, detail: string) =>
    fieldErrors.invalid(`status.${field}`, status[field], detail);
  const [leaf, ...others] = await readAll(tools, status.certificateChain ?? '');
  if (!leaf) return invalid('certificateChain', 'leaf certificate does not parse as valid X.509');
  const key = await tools.readRequest(spec.stubPKCS10Request);
  const lifetimeMs = leaf.notAfterMs - leaf.notBeforeMs;
  const { maxExpirationSeconds: maxSeconds = 0 } = spec;
  const hasName = (form: RegExp): boolean => leaf.dnsNames.some((name) => form.test(name));
  const rules = [
    [hasName(/^$/), 'certificateChain', 'leaf certificate should not contain empty DNSName'],
    [hasName(/\.\./), 'certificateChain', "leaf certificate's DNSName should not contain '..'"],
    [hasName(/^\.|\.$/), 'certificateChain', "leaf certificate's DNSName should not start or end with '.'"],
    [
      leaf.publicKey !== key?.publicKey,
      'certificateChain',
      'leaf certificate was not issued to the requested public key',
    ],
    [
      parseTime(status.notBefore) !== leaf.notBeforeMs,
      'notBefore',
      'must be set to the NotBefore time encoded in the leaf certificate',
    ],
    [
      Math.abs(leaf.notBeforeMs - nowMs) >= clockSkewMs,
      'notBefore',
      "must be set to within 5 minutes of kube-apiserver's current time",
    ],
    [
      parseTime(status.notAfter) !== leaf.notAfterMs,
      'notAfter',
      'must be set to the NotAfter time encoded in the leaf certificate',
    ],
    [lifetimeMs < hourMs, 'certificateChain', 'leaf certificate lifetime must be >= 1 hour'],
    [
      lifetimeMs > maxSeconds * 1000,
      'certificateChain',
      `leaf certificate lifetime must be <= spec.maxExpirationSeconds (${maxSeconds})`,
    ],
    [others.includes(undefined), 'certificateChain', 'intermediate certificate does not parse as valid X.509'],
  ] as const;
  const broken = rules.find(([isBroken]) => isBroken);
  return broken && invalid(broken[1], broken[2]);
}
