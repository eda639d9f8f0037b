import { createSystemTime } from '@trireme/adapter-system';
import { formatTable } from '@trireme/adapter-terminal';
import { CodedError, fullImageName } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { containersOf, isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import { type Target, withTransport } from '@trireme/target';
import { chooseNodes, type LoadTarget } from '../load/load-targets.ts';
import type { ClusterOptions } from '../options/index.ts';

export interface ImagesOptions extends ClusterOptions {
  /** Empty: all nodes. */
  readonly node: readonly string[];
  readonly force?: boolean;
}

export async function listImages(options: ImagesOptions): Promise<void> {
  const found = await imagesOn(await chooseNodes(options.target(), options.node, 'list images'));
  const rows = found.map(({ name, digest, size, node }) => [
    name,
    node.name,
    size,
    digest.replace(/^\w+:/, '').slice(0, 12),
  ]);
  const text = rows.length > 0 ? formatTable(['IMAGE', 'NODE', 'SIZE', 'DIGEST'], rows) : 'No node has a loaded image.';
  process.stdout.write(`${text}\n`);
}

/** Checks all names before it removes the first. */
export async function removeImages(given: readonly string[], options: ImagesOptions): Promise<void> {
  const cluster = options.target();
  const names = given.map(fullImageName);
  const nodes = await chooseNodes(cluster, options.node, 'remove images');
  const found = (await imagesOn(nodes)).filter(({ name }) => names.includes(name));
  const unknown = names.find((name) => !found.some((image) => image.name === name));
  if (unknown !== undefined)
    throw new CodedError(
      'no-image',
      `remove ${unknown}: no chosen node has a loaded image of this name. See ./trireme images list`,
    );
  if (!options.force) await requireUnused(cluster, found);
  for (const node of nodes) {
    const own = found.filter((image) => image.node === node).map(({ name }) => name);
    if (own.length === 0) continue;
    await node.remove(own);
    for (const name of own) process.stdout.write(`removed ${name} from ${node.name}\n`);
  }
}

async function imagesOn(nodes: readonly LoadTarget[]) {
  const lists = await Promise.all(nodes.map(async (node) => (await node.list()).map((image) => ({ ...image, node }))));
  return lists.flat();
}

async function requireUnused(
  cluster: Target,
  images: readonly { readonly name: string; readonly node: LoadTarget }[],
): Promise<void> {
  const { items } = await withTransport(cluster, (transport) =>
    createApiClient(transport, { time: createSystemTime() }).resource(pods).listAll(),
  );
  for (const { metadata, spec } of items.filter((pod) => !isPodTerminal(pod))) {
    const references = [
      ...containersOf(spec).map(({ image }) => image),
      ...(spec.volumes ?? []).map(({ image }) => image?.reference),
    ];
    const used = references.flatMap((reference) => (reference ? fullImageName(reference) : []));
    const image = images.find(({ name, node }) => node.name === spec.nodeName && used.includes(name));
    if (!image) continue;
    const why = `the pod ${metadata.namespace}/${metadata.name} on ${spec.nodeName} uses it, and could not restart`;
    throw new CodedError('image-in-use', `remove ${image.name}: ${why}. Delete that pod first, or give --force`);
  }
}
