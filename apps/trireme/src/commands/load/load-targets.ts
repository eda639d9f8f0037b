import type { Readable } from 'node:stream';
import { importArchive } from '@trireme/adapter-containerd';
import { imagesRoot } from '@trireme/agent';
import { CodedError, fromUtf8, messageOf } from '@trireme/base';
import { homeOf, pathsOfNode } from '@trireme/dev-cluster';
import { readBody } from '@trireme/ports';
import { awaitsNetworkPlugin, isNodeReady } from '@trireme/rules/nodes';
import { listNodes } from '@trireme/status';
import { connect, type Target } from '@trireme/target';

/** A node that can get images. */
export interface LoadTarget {
  readonly name: string;
  readonly isSimulated: boolean;
  readonly isReachable: boolean;
  /** `archive`: a tar stream. `images`: the names in it. */
  load(archive: Readable, images: readonly string[]): Promise<void>;
}

/** The nodes of `up` get images directly, and all others through the API server and their kubelets. */
export async function loadTargets(cluster: Target): Promise<readonly LoadTarget[]> {
  if (cluster.keeper) {
    const { name: clusterName, keeper } = cluster;
    return cluster.nodes
      .filter(({ isRemoved }) => !isRemoved)
      .map(({ name }) => ({
        name,
        isSimulated: keeper.runtime === 'simulated',
        isReachable: true,
        load: (archive, images) => importArchive(pathsOfNode(homeOf(clusterName), clusterName, name), archive, images),
      }));
  }
  return (await listNodes(cluster)).map((node) => {
    const { name = '' } = node.metadata;
    return {
      name,
      isSimulated: node.status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated://') ?? false,
      // The image may be that of the plugin.
      isReachable: isNodeReady(node) || awaitsNetworkPlugin(node),
      load: (archive, images) => upload(cluster, name, archive, images),
    };
  });
}

async function upload(cluster: Target, node: string, archive: Readable, images: readonly string[]): Promise<void> {
  const transport = connect(cluster);
  const query = new URLSearchParams(images.map((image): [string, string] => ['name', image]));
  const path = `/api/v1/nodes/${node}/proxy/${imagesRoot}?${query}`;
  const fail = (why: string | undefined, cause?: unknown): never => {
    throw new CodedError('import-failed', `load images on ${node}: ${why}`, { cause });
  };
  try {
    const { status, body } = await transport
      .request({ method: 'POST', path, headers: { 'content-type': 'application/x-tar' }, body: archive })
      .catch((cause: unknown) => fail(messageOf(cause), cause));
    const text = fromUtf8((await readBody(body, 64 * 1024)) ?? new Uint8Array()).trim();
    if (status === 404) fail('its release does not accept images. Upgrade the node, or use a registry');
    const why = text.startsWith('{') ? (JSON.parse(text) as { message?: string }).message : text;
    if (status !== 200) fail(why?.replace(`load images on ${node}: `, ''));
  } finally {
    archive.destroy();
    await transport.close?.();
  }
}
