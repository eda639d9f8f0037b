import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { CodedError } from '@trireme/base';

/** The files of one node. Those that must not survive a reboot are below `state`, all others below `root`. */
export interface NodePaths {
  readonly cluster: string;
  readonly node: string;
  readonly root: string;
  readonly state: string;
  readonly kubelet: string;
  readonly containerdRoot: string;
  readonly containerdState: string;
  readonly containerdConfig: string;
  /** The output of containerd. */
  readonly containerdLog: string;
  readonly socket: string;
  readonly cniConf: string;
  /** Only for a node with a mount namespace. */
  readonly cniBin: string;
  readonly cniIpam: string;
  readonly registryConfig: string;
  /** The name of the network namespace in /var/run/netns. */
  readonly netns: string;
  readonly netnsPath: string;
  /** The name of the CNI network, and the key of CNI's cached results. */
  readonly cniNetwork: string;
  /** The parent of all cgroups of the node, in every hierarchy. */
  readonly cgroupParent: string;
}

const safeName = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;

/** `home`: the directory of the cluster. `runtimeDirectory`: default /run/trireme, which a reboot clears. */
export function nodePaths(options: {
  readonly cluster: string;
  readonly node: string;
  readonly home: string;
  readonly runtimeDirectory?: string | undefined;
}): NodePaths {
  const { cluster, node, home, runtimeDirectory = '/run/trireme' } = options;
  for (const name of [cluster, node]) {
    if (!safeName.test(name)) {
      throw new CodedError(
        'invalid-name',
        `name a cluster or node '${name}': use lower case letters, digits, '-' and '.', 63 at most`,
      );
    }
  }
  const root = join(home, 'nodes', node);
  const state = join(runtimeDirectory, cluster, node);
  const netns = `trireme-${cluster}-${node}`;
  return {
    cluster,
    node,
    root,
    state,
    kubelet: join(root, 'kubelet'),
    containerdRoot: join(root, 'containerd'),
    containerdState: join(state, 'containerd'),
    containerdConfig: join(root, 'containerd.toml'),
    containerdLog: join(root, 'logs', 'containerd.log'),
    socket: join(state, 'containerd.sock'),
    cniConf: join(root, 'cni', 'net.d'),
    cniBin: join(root, 'cni', 'bin'),
    cniIpam: join(root, 'cni', 'ipam'),
    registryConfig: join(root, 'registries'),
    netns,
    netnsPath: join('/var/run/netns', netns),
    cniNetwork: netns,
    cgroupParent: `/trireme/${cluster}/${node}`,
  };
}

/** A short hash for names that the kernel limits to 15 characters. */
export function shortTag(text: string, length = 8): string {
  return createHash('sha256').update(text).digest('hex').slice(0, length);
}
