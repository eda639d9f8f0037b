import { getCondition, parseTime, splitObjectKey } from '@trireme/api-machinery';
import { hourMs } from '@trireme/base';
import { certificatesigningrequests, podcertificaterequests } from '@trireme/schema/resources';
import type { CertificateSigningRequest } from '@trireme/schema/types/certificates/v1';
import { deleteAction } from '../actions.ts';
import { type Controller, nothing, watchSelf } from '../controller.ts';

/** Deletes certificate signing requests an hour after their decision, and undecided ones after a day. */
export function createCertificateCleaner(): Controller {
  return {
    name: 'certificate-cleaner',
    reads: [certificatesigningrequests],
    watches: [watchSelf(certificatesigningrequests)],
    reconcile(name, view, nowMs) {
      const request = view.get(certificatesigningrequests, name);
      if (!request || request.metadata.deletionTimestamp) return nothing;
      const leftMs = expiryMs(request) - nowMs;
      if (leftMs > 0) return { actions: [], requeueAfterMs: leftMs };
      return { actions: [deleteAction(certificatesigningrequests, request)] };
    },
  };
}

/** Deletes the requests of pods after a quarter of an hour. The kubelet has fetched the certificate by then, or asks again. */
export function createPodCertificateCleaner(): Controller {
  return {
    name: 'podcertificaterequest-cleaner',
    reads: [podcertificaterequests],
    watches: [watchSelf(podcertificaterequests)],
    reconcile(key, view, nowMs) {
      const { name, namespace } = splitObjectKey(key);
      const request = view.get(podcertificaterequests, name, namespace);
      if (!request || request.metadata.deletionTimestamp) return nothing;
      const leftMs = (parseTime(request.metadata.creationTimestamp) ?? 0) + hourMs / 4 - nowMs;
      if (leftMs > 0) return { actions: [], requeueAfterMs: leftMs };
      return { actions: [deleteAction(podcertificaterequests, request)] };
    },
  };
}

function expiryMs({ metadata, status }: CertificateSigningRequest): number {
  const decisions = ['Approved', 'Denied', 'Failed'].flatMap((type) => {
    const decision = getCondition(status?.conditions, type);
    return decision ? [parseTime(decision.lastUpdateTime) ?? 0] : [];
  });
  if (decisions.length > 0) return Math.min(...decisions) + hourMs;
  return (parseTime(metadata.creationTimestamp) ?? 0) + 24 * hourMs;
}
