import type { Node } from '@trireme/schema/types/core/v1';

/** Where another distribution has its parts on a machine. */
export interface OldInstallation {
  readonly name: string;
  /** A machine has one of these units. */
  readonly units: readonly string[];
  readonly kubeconfig: string;
  readonly registries?: string;
  readonly socket: string;
  /** Starts its containerd, if that ends with the unit. */
  readonly containerd?: readonly string[];
  readonly kubelet: string;
  /** Without `.crt` and `.key`. */
  readonly keys: Readonly<Record<'serverCa' | 'clientCa' | 'serving' | 'serviceAccount', string>>;
  /** Scripts that delete data or network devices, also those of Trireme. */
  readonly scripts: readonly string[];
  readonly directories: readonly string[];
}

/** `node` tells the data directory of k3s. */
export function oldInstallations(node?: Node): readonly OldInstallation[] {
  const args = node?.metadata.annotations?.['k3s.io/node-args'] ?? '';
  const k3s = /"(?:--data-dir|-d)(?:", ?"|=)([^"]+)"/.exec(args)?.[1] ?? '/var/lib/rancher/k3s';
  const tls = `${k3s}/server/tls`;
  const keysIn = (pki: string, serving: string) => ({
    serverCa: `${pki}/ca`,
    clientCa: `${pki}/ca`,
    serving: `${pki}/${serving}`,
    serviceAccount: `${pki}/sa`,
  });
  return [
    {
      name: 'k3s',
      units: ['k3s.service', 'k3s-agent.service', 'k3s-node.service'],
      kubeconfig: '/etc/rancher/k3s/k3s.yaml',
      registries: '/etc/rancher/k3s/registries.yaml',
      socket: '/run/k3s/containerd/containerd.sock',
      containerd: [
        `${k3s}/data/current/bin/containerd`,
        `--config=${k3s}/agent/etc/containerd/config.toml`,
        `--root=${k3s}/agent/containerd`,
        '--state=/run/k3s/containerd',
      ],
      kubelet: '/var/lib/kubelet',
      keys: {
        serverCa: `${tls}/server-ca`,
        clientCa: `${tls}/client-ca`,
        serving: `${tls}/serving-kube-apiserver`,
        serviceAccount: `${tls}/service`,
      },
      scripts: ['/usr/local/bin', '/opt/bin'].flatMap((bin) =>
        ['uninstall', 'agent-uninstall', 'killall'].map((name) => `${bin}/k3s-${name}.sh`),
      ),
      directories: [k3s, '/etc/rancher/k3s'],
    },
    {
      name: 'k0s',
      units: ['k0scontroller.service', 'k0sworker.service'],
      kubeconfig: '/var/lib/k0s/pki/admin.conf',
      socket: '/run/k0s/containerd.sock',
      containerd: [
        '/var/lib/k0s/bin/containerd',
        '--config=/etc/k0s/containerd.toml',
        '--root=/var/lib/k0s/containerd',
        '--state=/run/k0s/containerd',
      ],
      kubelet: '/var/lib/k0s/kubelet',
      keys: keysIn('/var/lib/k0s/pki', 'server'),
      scripts: [],
      directories: ['/var/lib/k0s', '/etc/k0s'],
    },
    {
      name: 'kubeadm',
      units: ['kubelet.service'],
      kubeconfig: '/etc/kubernetes/admin.conf',
      socket: '/run/containerd/containerd.sock',
      kubelet: '/var/lib/kubelet',
      keys: keysIn('/etc/kubernetes/pki', 'apiserver'),
      scripts: [],
      directories: ['/var/lib/etcd', '/etc/kubernetes'],
    },
  ];
}
