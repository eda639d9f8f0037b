export const baseImage = 'docker.io/library/debian:13-slim';

/** Debian's packages in each image. */
export const imagePackages = {
  node: [
    'containerd runc containernetworking-plugins nftables iptables conntrack iproute2 kmod',
    'busybox-static ca-certificates libatomic1 tini',
    // For `volume move`, copies of volumes, and ports below 1024.
    'rsync restic socat',
  ].join(' '),
  registry: 'docker-registry',
} as const;

/** Where the image of a node has this program. */
export const programInNode = '/opt/trireme';

function debianWith(packages: string): string {
  return `FROM ${baseImage}
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${packages} && rm -rf /var/lib/apt/lists/*
`;
}

export interface OwnNodeJs {
  readonly platform: string;
  readonly arch: string;
  readonly version: string;
  /** It came with this program. That of a distribution may need libraries which the image lacks. */
  readonly isBundled: boolean;
}

/** The image from which nodes get their Node.js. Undefined if they can run the one of this process. */
export function nodeJsImage({ platform, arch, version, isBundled }: OwnNodeJs, engineArch: string): string | undefined {
  if (isBundled && platform === 'linux' && arch === engineArch) return undefined;
  return `docker.io/library/node:${version}-slim`;
}

/** The layers that change most often come last. The keeper starts the agent, so the container itself only reaps processes. */
export function nodeRecipe(nodeJsFrom: string | undefined): string {
  return `${debianWith(imagePackages.node)}COPY ${nodeJsFrom ? `--from=${nodeJsFrom} /usr/local/bin/node` : 'node'} /usr/local/bin/node
COPY program ${programInNode}
ENV TRIREME_ROOT=${programInNode} CONTAINERD_ADDRESS=/run/trireme-node/containerd.sock CONTAINERD_NAMESPACE=k8s.io
ENTRYPOINT ["tini", "--"]
CMD ["sleep", "infinity"]
`;
}

export const registryPortInside = 5000;

const registryConfig = JSON.stringify({
  version: '0.1',
  log: { level: 'warn', accesslog: { disabled: true } },
  storage: { filesystem: { rootdirectory: '/var/lib/registry' }, delete: { enabled: true } },
  http: { addr: `:${registryPortInside}` },
});

export const registryRecipe = `${debianWith(imagePackages.registry)}RUN echo '${registryConfig}' >/etc/docker/registry/config.yml
CMD ["docker-registry", "serve", "/etc/docker/registry/config.yml"]
`;
