import { isStatus } from '@trireme/api-machinery';
import { Semaphore } from '@trireme/async';
import { getOwn, isJsonObject } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { StorageNodeInfo, Time } from '@trireme/ports';
import { csinodes, nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import type { CSINode, CSINodeDriver } from '@trireme/schema/types/storage/v1';
import { callApi } from '../../call-api.ts';
import type { DriverRecord } from './driver-registry.ts';

/** On a node: the ids that its storage drivers gave to it, as JSON. */
const nodeIdAnnotation = 'csi.volume.kubernetes.io/nodeid';

export interface CsiNodeRecord extends DriverRecord {
  /** Creates the CSINode, which exists also without drivers. */
  start(): Promise<void>;
}

/** Keeps the CSINode object, the node's topology labels and its ids up to date. */
export function createCsiNodeRecord(client: ApiClient, time: Time, name: string): CsiNodeRecord {
  const mutex = new Semaphore(1);

  const readNode = (): Promise<Node> =>
    callApi(time, 'read the node', (signal) => client.resource(nodes).get({ name }, { signal }));

  const patchNode = (labels: Readonly<Record<string, string>>, nodeIds: string | null): Promise<Node> => {
    const body = { metadata: { labels, annotations: { [nodeIdAnnotation]: nodeIds } } };
    return callApi(time, 'label the node', (signal) =>
      client.resource(nodes).patch({ name }, { type: 'merge', body }, { signal }),
    );
  };

  /** Replaces the object that an earlier node of the same name left behind. */
  const ownCsiNode = async (node: Node): Promise<CSINode> => {
    const resource = client.resource(csinodes);
    const found = await callApi(time, 'read the CSINode', (signal) => resource.get({ name }, { signal })).catch(
      (error: unknown) => {
        if (isStatus(error, 'NotFound')) return undefined;
        throw error;
      },
    );
    if (found?.metadata.ownerReferences?.some(({ uid }) => uid === node.metadata.uid)) return found;
    if (found) await callApi(time, 'delete the CSINode', (signal) => resource.delete({ name }, { signal }));
    return callApi(time, 'create the CSINode', (signal) => resource.create(newCsiNode(node), { signal }));
  };

  const setDrivers = async (node: Node, change: (drivers: readonly CSINodeDriver[]) => readonly CSINodeDriver[]) => {
    const found = await ownCsiNode(node);
    const drivers = change(found.spec.drivers);
    await callApi(time, 'update the CSINode', (signal) =>
      client.resource(csinodes).update({ ...found, spec: { ...found.spec, drivers } }, { signal }),
    );
  };

  return {
    start: () => mutex.run(async () => void (await ownCsiNode(await readNode()))),
    add: (driver, info) =>
      mutex.run(async () => {
        if (info.nodeId === '') throw new Error('error adding CSI driver node info: driverNodeID must not be empty');
        const node = await readNode();
        requireSameTopology(node, info.topology);
        const ids = { ...nodeIdsOf(node), [driver]: info.nodeId };
        await patchNode(info.topology, JSON.stringify(ids));
        await setDrivers(node, (drivers) => [...without(drivers, driver), csiNodeDriver(driver, info)]);
      }),
    remove: (driver) =>
      mutex.run(async () => {
        const node = await readNode();
        await setDrivers(node, (drivers) => without(drivers, driver));
        const { [driver]: _removed, ...ids } = nodeIdsOf(node);
        await patchNode({}, Object.keys(ids).length > 0 ? JSON.stringify(ids) : null);
      }),
  };
}

const without = (drivers: readonly CSINodeDriver[], name: string) => drivers.filter((driver) => driver.name !== name);

function csiNodeDriver(name: string, { nodeId, maxVolumesPerNode, topology }: StorageNodeInfo): CSINodeDriver {
  const topologyKeys = Object.keys(topology).sort();
  return {
    name,
    nodeID: nodeId,
    ...(topologyKeys.length > 0 && { topologyKeys }),
    ...(maxVolumesPerNode > 0 && { allocatable: { count: maxVolumesPerNode } }),
  };
}

function newCsiNode({ metadata: { name, uid } }: Node): CSINode {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid: uid ?? '' }];
  return {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'CSINode',
    metadata: { name, ownerReferences },
    spec: { drivers: [] },
  };
}

function nodeIdsOf({ metadata }: Node): Readonly<Record<string, unknown>> {
  const text = metadata.annotations?.[nodeIdAnnotation];
  const ids: unknown = text ? JSON.parse(text) : {};
  return isJsonObject(ids) ? ids : {};
}

/** A driver cannot move a node: volumes for the old place would no longer reach it. */
function requireSameTopology({ metadata }: Node, topology: Readonly<Record<string, string>>): void {
  for (const [key, value] of Object.entries(topology)) {
    const present = getOwn(metadata.labels, key);
    if (present === undefined || present === value) continue;
    const [reported, existing] = [`${quote(key)}:${quote(value)}`, `${quote(key)}:${quote(present)}`];
    throw new Error(`detected topology value collision: driver reported ${reported} but existing label is ${existing}`);
  }
}

const quote = (text: string): string => JSON.stringify(text);
