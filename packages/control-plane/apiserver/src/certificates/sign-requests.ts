import { getCondition, timeText } from '@trireme/api-machinery';
import { toBase64, utf8 } from '@trireme/base';
import type { CertificateIssuer, CertificateRequest } from '@trireme/ports';
import { nodeKeyAnnotation } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import { certificatesigningrequests, nodes } from '@trireme/schema/resources';
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from '@trireme/schema/types/certificates/v1';
import type { Authorizer } from '../authz/authorizer.ts';
import { bootstrapContext } from '../bootstrap/bootstrap.ts';
import { createKeyedWorker } from '../keyed-worker.ts';
import type { ServerCore } from '../server-core.ts';
import { followCache } from '../store/follow-cache.ts';
import { requestPem, signers } from './signers.ts';

const kubeletSigner = 'kubernetes.io/kube-apiserver-client-kubelet';

const longestSeconds = 365 * 86_400;
const shortestSeconds = 600;

export type SigningDeps = Pick<
  ServerCore,
  'authorizer' | 'catalogue' | 'feed' | 'logger' | 'registry' | 'store' | 'tasks' | 'time'
>;

/** The next write for a request: a certificate, or a condition. */
interface Step {
  readonly subresource: 'approval' | 'status';
  readonly certificate?: string;
  readonly condition?: CertificateSigningRequestCondition;
}

/**
 * Issues the certificates of approved requests, and approves those of kubelets that may have one.
 * Every member does this work; the first result stays.
 */
export function signRequests(core: SigningDeps, issuer: CertificateIssuer): void {
  const { feed, store } = core;
  const worker = createKeyedWorker(core, 'signing a certificate', async (name) => {
    const stored = store.cached(certificatesigningrequests, undefined, name);
    const request = stored?.object as CertificateSigningRequest | undefined;
    const step = request && (await nextStep(core, issuer, request));
    if (step) await write(core, request, step);
  });
  followCache(feed.cache(certificatesigningrequests), {
    changed: ({ object }) => worker.add(object.metadata.name ?? ''),
  });
}

/** 'done' for requests that are denied, failed or signed. */
function stateOf({ status }: CertificateSigningRequest): 'pending' | 'approved' | 'done' {
  const has = (type: string): boolean => getCondition(status?.conditions, type) !== undefined;
  if (has('Denied') || has('Failed') || status?.certificate) return 'done';
  return has('Approved') ? 'approved' : 'pending';
}

async function nextStep(
  { authorizer, store, time }: SigningDeps,
  issuer: CertificateIssuer,
  request: CertificateSigningRequest,
): Promise<Step | undefined> {
  const { spec } = request;
  const signer = signers.get(spec.signerName);
  const state = stateOf(request);
  if (!signer || state === 'done') return undefined;
  const pem = requestPem(spec);
  const content = await issuer.read(pem);
  const nowMs = time.now();
  if (state === 'pending') {
    // The name of an agent belongs to the key of its machine. A bootstrap token must not get the Secrets of its pods.
    const node = store.cached(nodes, undefined, content.commonName.replace(/^system:node:/, ''))?.object;
    if (node?.metadata.annotations?.[nodeKeyAnnotation] !== undefined) return undefined;
    const condition = await nodeApproval(authorizer, request, content, nowMs);
    return condition && { subresource: 'approval', condition };
  }
  const message = signer.problem(content, spec.usages ?? []);
  if (message !== undefined) {
    const nowIso = timeText(nowMs);
    const times = { lastUpdateTime: nowIso, lastTransitionTime: nowIso };
    const condition = { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message, ...times };
    return { subresource: 'status', condition };
  }
  const validSeconds = Math.min(Math.max(spec.expirationSeconds ?? longestSeconds, shortestSeconds), longestSeconds);
  const certificate = await issuer.issue(pem, { use: signer.use, nowMs, validSeconds });
  return { subresource: 'status', certificate: toBase64(utf8(certificate)) };
}

async function write(
  { registry, catalogue }: SigningDeps,
  request: CertificateSigningRequest,
  { subresource, certificate, condition }: Step,
): Promise<void> {
  const kind = catalogue.find(certificatesigningrequests);
  if (!kind) return;
  const { name, uid } = request.metadata;
  const change = (current: ApiObject): ApiObject => {
    const { status } = current as CertificateSigningRequest;
    if (stateOf(current as CertificateSigningRequest) !== stateOf(request)) return current;
    const conditions = condition && { conditions: [...(status?.conditions ?? []), condition] };
    return { ...current, status: { ...status, ...conditions, ...(certificate && { certificate }) } } as ApiObject;
  };
  await registry.update({ kind, namespace: '', name, uid, subresource, context: bootstrapContext(), change });
}

/**
 * The approval of a kubelet's request for a client certificate, if its author may create such requests: 'selfnodeclient'
 * for the same node, or 'nodeclient' for any. All other requests wait for a person.
 */
async function nodeApproval(
  authorizer: Authorizer,
  { spec }: CertificateSigningRequest,
  request: CertificateRequest,
  nowMs: number,
): Promise<CertificateSigningRequestCondition | undefined> {
  const { signerName, usages = [], username = '', groups = [], uid, extra } = spec;
  if (signerName !== kubeletSigner || signers.get(signerName)?.problem(request, usages) !== undefined) return undefined;
  const user = { name: username, groups, uid, extra };
  const mayCreate = async (subresource: string): Promise<boolean> => {
    const place = { group: 'certificates.k8s.io', resource: 'certificatesigningrequests', namespace: '', name: '' };
    return (await authorizer.authorize({ user, verb: 'create', resource: { ...place, subresource } })).allowed;
  };
  const isOwn = request.commonName === username && (await mayCreate('selfnodeclient'));
  if (!isOwn && !(await mayCreate('nodeclient'))) return undefined;
  const nowIso = timeText(nowMs);
  return {
    type: 'Approved',
    status: 'True',
    reason: 'AutoApproved',
    message: `Auto approving ${isOwn ? 'self ' : ''}kubelet client certificate after SubjectAccessReview.`,
    lastUpdateTime: nowIso,
    lastTransitionTime: nowIso,
  };
}
