import type { Readable } from 'node:stream';
import { type LoadedImage, listLoadedImages, loadImages, removeLoadedImages } from '@trireme/adapter-containerd';
import { imagesRoot } from '@trireme/agent';
import { CodedError, fromUtf8, mebibyte, messageOf } from '@trireme/base';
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
  list(): Promise<readonly LoadedImage[]>;
  remove(images: readonly string[]): Promise<void>;
}

/** The real nodes among `wanted`, or among all if that is empty. `action` begins the message of an error. */
export async function chooseNodes(
  cluster: Target,
  wanted: readonly string[],
  action: string,
): Promise<readonly LoadTarget[]> {
  const all = await loadTargets(cluster);
  const names = all.map(({ name }) => name);
  if (names.length === 0) throw new CodedError('no-node', `${action}: cluster ${cluster.name} has no nodes`);
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new CodedError(
      'no-node',
      `${action} on ${unknown}: cluster ${cluster.name} has the nodes ${names.join(', ')}`,
    );
  const chosen = wanted.length > 0 ? all.filter(({ name }) => wanted.includes(name)) : all;
  const down = chosen.find(({ isReachable }) => !isReachable);
  if (down)
    throw new CodedError('no-node', `${action} on ${down.name}: it is not Ready. Choose other nodes with --node`);
  return chosen.filter(({ isSimulated }) => !isSimulated);
}

/** Nodes that are processes of `up` get images directly, and all others through the API server and their kubelets. */
async function loadTargets(cluster: Target): Promise<readonly LoadTarget[]> {
  if (cluster.keeper && !cluster.keeper.driver) {
    const { name: clusterName, keeper } = cluster;
    return cluster.nodes
      .filter(({ isRemoved }) => !isRemoved)
      .map(({ name }) => {
        const paths = pathsOfNode(homeOf(clusterName), clusterName, name);
        return {
          name,
          isSimulated: keeper.runtime === 'simulated',
          isReachable: true,
          load: (archive, images) => loadImages(paths, archive, images),
          list: () => listLoadedImages(paths),
          remove: (images) => removeLoadedImages(paths, images),
        };
      });
  }
  return (await listNodes(cluster)).map((node) => {
    const { name = '' } = node.metadata;
    return {
      name,
      isSimulated: node.status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated://') ?? false,
      // The image may be that of the plugin.
      isReachable: isNodeReady(node) || awaitsNetworkPlugin(node),
      load: async (archive, images) => void (await askNode(cluster, name, 'POST', images, archive)),
      list: async () =>
        (JSON.parse(await askNode(cluster, name, 'GET', [])) as { items: readonly LoadedImage[] }).items,
      remove: async (images) => void (await askNode(cluster, name, 'DELETE', images)),
    };
  });
}

const actions = { POST: 'load images', GET: 'list images', DELETE: 'remove images' } as const;

async function askNode(
  cluster: Target,
  node: string,
  method: keyof typeof actions,
  images: readonly string[],
  archive?: Readable,
): Promise<string> {
  const transport = connect(cluster);
  const query = new URLSearchParams(images.map((image): [string, string] => ['name', image]));
  const path = `/api/v1/nodes/${node}/proxy/${imagesRoot}?${query}`;
  const action = `${actions[method]} on ${node}`;
  const fail = (why: string | undefined, cause?: unknown): never => {
    throw new CodedError('import-failed', `${action}: ${why}`, { cause });
  };
  try {
    const content = archive ? { headers: { 'content-type': 'application/x-tar' }, body: archive } : { headers: {} };
    const { status, body } = await transport
      .request({ method, path, ...content })
      .catch((cause: unknown) => fail(messageOf(cause), cause));
    const text = fromUtf8((await readBody(body, 16 * mebibyte)) ?? new Uint8Array()).trim();
    if (status === 200) return text;
    if (status === 404 && archive) fail('its release does not accept images. Upgrade the node, or use a registry');
    if (status === 404 || status === 405)
      fail('its release cannot do that. Upgrade the node, or choose others with --node');
    const why = text.startsWith('{') ? (JSON.parse(text) as { message?: string }).message : text;
    return fail(why?.replace(`${action}: `, ''));
  } finally {
    archive?.destroy();
    await transport.close?.();
  }
}
