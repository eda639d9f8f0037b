import { isStatus, joinObjectKey, selectorOfLabels, splitObjectKey, timeText } from '@trireme/api-machinery';
import { decodeText, emptyBytes, fromBase64, fromUtf8, invariant, pemBlocks, toBase64, utf8 } from '@trireme/base';
import type { PodCa, PodCertificates } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { clustertrustbundles, podcertificaterequests, pods, secrets, services } from '@trireme/schema/resources';
import type { PodCertificateRequest, PodCertificateRequestStatus } from '@trireme/schema/types/certificates/v1';
import type { Secret, Service } from '@trireme/schema/types/core/v1';
import { bootstrapContext } from '../bootstrap/bootstrap.ts';
import { createKeyedWorker } from '../keyed-worker.ts';
import { followCache } from '../store/follow-cache.ts';
import { objectKey } from '../store/keys.ts';
import type { SigningDeps } from './sign-requests.ts';

const signerName = 'trireme.dev/pod';
const caSecret = { namespace: 'kube-system', name: 'trireme-pod-ca' };

/**
 * The built-in signer for pods. Its CA is in a Secret, and is created for the first request. It is not a CA of the cluster, so
 * the API accepts none of its certificates. Every member does this work; the first result stays.
 */
export function signPodRequests(core: SigningDeps, tools: PodCertificates): void {
  const { feed, store, registry, catalogue } = core;
  const isOpen = ({ spec, status }: PodCertificateRequest): boolean =>
    spec.signerName === signerName && !status?.conditions?.length;
  const worker = createKeyedWorker(core, 'signing the certificate of a pod', async (key) => {
    const { namespace = '', name } = splitObjectKey(key);
    const request = store.cached(podcertificaterequests, namespace, name)?.object as PodCertificateRequest | undefined;
    const kind = catalogue.find(podcertificaterequests);
    if (!kind || !request || !isOpen(request)) return;
    const status = await decide(core, tools, request);
    const change = (current: ApiObject) =>
      isOpen(current as PodCertificateRequest) ? { ...current, status } : current;
    const { uid } = request.metadata;
    await registry.update({ kind, namespace, name, uid, subresource: 'status', context: bootstrapContext(), change });
  });
  followCache(feed.cache(podcertificaterequests), {
    changed: ({ object }) => worker.add(joinObjectKey(object.metadata.namespace, object.metadata.name)),
  });
}

async function decide(
  core: SigningDeps,
  tools: PodCertificates,
  { metadata, spec }: PodCertificateRequest,
): Promise<PodCertificateRequestStatus> {
  const nowMs = core.time.now();
  const conditions = (type: string, reason: string, message: string) => [
    { type, status: 'True', reason, message, lastTransitionTime: timeText(nowMs) },
  ];
  const [annotation] = Object.keys(spec.unverifiedUserAnnotations ?? {});
  if (annotation !== undefined) {
    return {
      conditions: conditions('Denied', 'InvalidUnverifiedUserAnnotations', `${signerName} does not know ${annotation}`),
    };
  }
  const { namespace = '' } = metadata;
  const key = await tools.readRequest(spec.stubPKCS10Request);
  invariant(key, 'admission has read the request');
  const validSeconds = Math.min(spec.maxExpirationSeconds ?? 86_400, 86_400);
  const certificateChain = await tools.issue(await publishedCa(core, tools), {
    publicKey: key.publicKey,
    namespace,
    serviceAccount: spec.serviceAccountName,
    services: await servicesOf(core, namespace, spec.podName),
    nowMs,
    validSeconds,
  });
  const facts = await tools.readCertificate(pemBlocks(certificateChain)[0]?.base64 ?? '');
  invariant(facts, 'the signer can read its own certificate');
  return {
    conditions: conditions('Issued', 'Issued', `issued by ${signerName}`),
    certificateChain,
    notBefore: timeText(facts.notBeforeMs),
    beginRefreshAt: timeText(facts.notBeforeMs + validSeconds * 500),
    notAfter: timeText(facts.notAfterMs),
  };
}

async function servicesOf(
  { store, feed }: SigningDeps,
  namespace: string,
  podName: string,
): Promise<readonly string[]> {
  const labels = (await store.read(pods, namespace, podName))?.object.metadata.labels ?? {};
  return feed
    .cache(services)
    .list(objectKey(services, namespace, ''))
    .flatMap(({ object }) => {
      const { metadata, spec } = object as Service;
      const selects = Object.keys(spec.selector ?? {}).length > 0 && selectorOfLabels(spec.selector).matches(labels);
      return selects ? [metadata.name] : [];
    });
}

/** The CA, once its ClusterTrustBundle exists. The bundles of earlier CAs stay, because their certificates are still in use. */
async function publishedCa(core: SigningDeps, tools: PodCertificates): Promise<PodCa> {
  const { data = {}, metadata } = await readOrCreate<Secret>(core, secrets, caSecret, async () => {
    const { certificatePem, privateKeyPem } = await tools.createCa(core.time.now());
    const data = { 'tls.crt': toBase64(utf8(certificatePem)), 'tls.key': toBase64(utf8(privateKeyPem)) };
    return { apiVersion: 'v1', kind: 'Secret', metadata: caSecret, type: 'kubernetes.io/tls', immutable: true, data };
  });
  const text = (key: string): string => decodeText(fromUtf8(fromBase64(data[key] ?? '') ?? emptyBytes));
  const bundle = { name: `${signerName.replace('/', ':')}:${metadata.uid}` };
  await readOrCreate(core, clustertrustbundles, bundle, async () => ({
    apiVersion: 'certificates.k8s.io/v1' as const,
    kind: 'ClusterTrustBundle' as const,
    metadata: bundle,
    spec: { signerName, trustBundle: text('tls.crt') },
  }));
  return { certificatePem: text('tls.crt'), privateKeyPem: text('tls.key') };
}

async function readOrCreate<T extends ApiObject>(
  { store, registry, catalogue }: SigningDeps,
  ref: ResourceRef<T>,
  { namespace, name }: { readonly namespace?: string; readonly name: string },
  make: () => Promise<T>,
): Promise<T> {
  const kind = catalogue.find(ref);
  if (!kind) throw new Error(`${ref.resource} are not served`);
  const found = await store.read(ref, namespace, name);
  if (found) return found.object as T;
  try {
    const creation = { kind, namespace: namespace ?? '', object: await make(), context: bootstrapContext() };
    return (await registry.create(creation)).object as T;
  } catch (error) {
    const other = isStatus(error, 'AlreadyExists') && (await store.read(ref, namespace, name));
    if (!other) throw error;
    return other.object as T;
  }
}
