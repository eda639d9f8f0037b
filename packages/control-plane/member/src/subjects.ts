import type { Peer } from '@trireme/ports';

interface Subject {
  readonly commonName: string;
  readonly organizations: readonly string[];
}

/** Subjects of the client certificates that the cluster's components have. The API grants rights by these names and groups. */
export const subjects = {
  /** May do everything, by its group. */
  administrator: { commonName: 'kubernetes-admin', organizations: ['system:masters'] },
  /** The apiserver as a client of itself. */
  apiserver: { commonName: 'system:apiserver', organizations: ['system:masters'] },
  /** The apiserver as a client of kubelets, which know it by this name. It has no group, so its key gives no rights in the API. */
  kubeletClient: { commonName: 'kube-apiserver-kubelet-client', organizations: [] },
  controllers: { commonName: 'system:kube-controller-manager', organizations: [] },
  scheduler: { commonName: 'system:kube-scheduler', organizations: [] },
  /** Applies a server's directory of manifests, which may have any object. */
  manifests: { commonName: 'trireme:manifests', organizations: ['system:masters'] },
  /** Installs HelmCharts, which only users with all rights may write. */
  helm: { commonName: 'trireme:helm', organizations: ['system:masters'] },
  proxy: { commonName: 'system:kube-proxy', organizations: ['system:node-proxier'] },
  kubelet: (nodeName: string): Subject => ({
    commonName: `system:node:${nodeName}`,
    organizations: ['system:nodes'],
  }),
} as const;

/** The client that a certificate with this subject would prove, for calls within one process. */
export function peerOf(subject: Subject): Peer {
  return { address: '127.0.0.1', certificate: { ...subject, fingerprint: '' } };
}
