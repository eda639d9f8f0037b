import { pemBlocks, pemText } from '@trireme/base';
import { clustertrustbundles, namespaces } from '@trireme/schema/resources';
import type { ClusterTrustBundle } from '@trireme/schema/types/certificates/v1';
import { after, createAction, deleteAction } from '../actions.ts';
import { type Controller, nothing, watchOf } from '../controller.ts';
import { isCurrentBundle, type RootCaOptions } from './root-ca.ts';

const signerName = 'kubernetes.io/kube-apiserver-serving';

/** Publishes the CAs of the API server as the only ClusterTrustBundle of their signer. */
export function createServingTrustBundleController(options: RootCaOptions): Controller {
  const anchors = new Set(pemBlocks(options.rootCa).map(({ label, base64 }) => pemText(label, base64)));
  const trustBundle = [...anchors].join('');
  const wanted: ClusterTrustBundle = {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'ClusterTrustBundle',
    metadata: { name: '', generateName: `${signerName.replace('/', ':')}:` },
    spec: { signerName, trustBundle },
  };
  return {
    name: 'kube-apiserver-serving-clustertrustbundle-publisher',
    reads: [namespaces, clustertrustbundles],
    watches: [
      // Every cluster has this namespace, so the controller runs once at its start.
      watchOf(namespaces, ({ metadata }) => (metadata.name === 'kube-system' ? [signerName] : [])),
      watchOf(clustertrustbundles, ({ spec }) => (spec.signerName === signerName ? [signerName] : [])),
    ],
    reconcile(_, view) {
      if (anchors.size === 0) return nothing;
      const present = view.list(clustertrustbundles).filter(({ spec }) => spec.signerName === signerName);
      const kept = present.find(
        ({ spec }) => spec.trustBundle === trustBundle || isCurrentBundle(options, spec.trustBundle),
      );
      const creation = kept ? [] : [createAction(clustertrustbundles, wanted)];
      const deletions = present
        .filter((bundle) => bundle !== kept && !bundle.metadata.deletionTimestamp)
        .map((bundle) => deleteAction(clustertrustbundles, bundle));
      return { actions: [...creation, ...after(creation, deletions)] };
    },
  };
}
