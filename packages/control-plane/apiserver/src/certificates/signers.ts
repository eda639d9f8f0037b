import { emptyBytes, fromBase64, fromUtf8 } from '@trireme/base';
import type { CertificateOptions, CertificateRequest } from '@trireme/ports';
import type { CertificateSigningRequestSpec } from '@trireme/schema/types/certificates/v1';

/** A signer of the cluster: the use of its certificates, and its rules for requests. */
export interface Signer {
  readonly use: CertificateOptions['use'];
  /** The reason to refuse a request, in upstream's words. */
  problem(request: CertificateRequest, usages: readonly string[]): string | undefined;
}

const forTls = ['digital signature', 'key encipherment'];

function clientProblem(_: CertificateRequest, usages: readonly string[]): string | undefined {
  const other = usages.find((usage) => usage !== 'client auth' && !forTls.includes(usage));
  if (other !== undefined) return `invalid usage for client certificate: ${other}`;
  return usages.includes('client auth') ? undefined : 'missing required usage for client certificate: client auth';
}

/** A request with an ECDSA key leaves out 'key encipherment'. */
function usagesProblem(usages: readonly string[], wanted: readonly string[]): string | undefined {
  const needed = wanted.filter((usage) => usage !== 'key encipherment');
  const matches = usages.every((usage) => wanted.includes(usage)) && needed.every((usage) => usages.includes(usage));
  return matches ? undefined : `usages did not match [${wanted.join(' ')}]`;
}

const isOfNodes = ({ organizations }: CertificateRequest): boolean =>
  organizations.length === 1 && organizations[0] === 'system:nodes';
const nameProblem = ({ commonName }: CertificateRequest): string | undefined =>
  commonName.startsWith('system:node:') ? undefined : 'subject common name does not begin with system:node:';

function kubeletClientProblem(request: CertificateRequest, usages: readonly string[]): string | undefined {
  if (!isOfNodes(request)) return 'subject organization is not system:nodes';
  if (request.dnsNames.length > 0) return 'DNS subjectAltNames are not allowed';
  if (request.emailAddresses.length > 0) return 'Email subjectAltNames are not allowed';
  if (request.ipAddresses.length > 0) return 'IP subjectAltNames are not allowed';
  if (request.uris.length > 0) return 'URI subjectAltNames are not allowed';
  return nameProblem(request) ?? usagesProblem(usages, ['client auth', ...forTls]);
}

function kubeletServingProblem(request: CertificateRequest, usages: readonly string[]): string | undefined {
  if (!isOfNodes(request)) return 'subject organization is not system:nodes';
  if (request.dnsNames.length + request.ipAddresses.length === 0) return 'DNS or IP subjectAltName is required';
  if (request.emailAddresses.length > 0) return 'Email subjectAltNames are not allowed';
  if (request.uris.length > 0) return 'URI subjectAltNames are not allowed';
  return usagesProblem(usages, [...forTls, 'server auth']) ?? nameProblem(request);
}

export const clientSigner = 'kubernetes.io/kube-apiserver-client';

/** The signers that the server acts for. Other signers are programs of the cluster's users. */
export const signers: ReadonlyMap<string, Signer> = new Map<string, Signer>([
  [clientSigner, { use: 'client', problem: clientProblem }],
  ['kubernetes.io/kube-apiserver-client-kubelet', { use: 'client', problem: kubeletClientProblem }],
  ['kubernetes.io/kubelet-serving', { use: 'kubelet', problem: kubeletServingProblem }],
]);

export function requestPem({ request }: CertificateSigningRequestSpec): string {
  return fromUtf8(fromBase64(request) ?? emptyBytes);
}
