import { StatusError } from '@trireme/api-machinery';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { readManifest } from '@trireme/manifests';
import { silentLogger } from '@trireme/ports';
import { fencingTimes } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import { nodes } from '@trireme/schema/resources';
import {
  type Change,
  type ClusterSnapshot,
  changeManager,
  creationRetryMs,
  differenceOf,
  isolateObject,
  labelOf,
  type Obstacle,
  type Outcome,
  objectsOf,
  prepareChange,
  unknownsOf,
  withoutSchedule,
} from '@trireme/what-if';
import { type CopyObserver, observeCopy, startDrain } from '@trireme/what-if/host';
import { applyObject } from '../../apply-manifest.ts';
import { createCopy, type SimulatedCluster } from '../create-cluster.ts';
import { calmStore } from './copy-options.ts';

/** Makes the change in a copy of the cluster, on a virtual clock, and returns its effects. The same input gives the same outcome. */
export async function whatIf(real: ClusterSnapshot, change: Change = {}): Promise<Outcome> {
  checkNodeNames(real, change);
  const { namespace = 'default' } = change;
  const applied = (change.apply ?? []).flatMap(readManifest).map(withoutCurrentVersion(real));
  const placed = applied.map((object) => ({ ...object, metadata: { namespace, ...object.metadata } }));
  const copy = await createCopy({ from: prepareChange(real, placed), time: 'virtual', store: calmStore }, 'changed');
  try {
    const { transport, time, random } = copy;
    const observer = await copy.run(
      observeCopy({ client: createApiClient(transport, { time }), time, random, logger: silentLogger }, real),
    );
    await copy.run(observer.untilRest());
    const before = observer.snapshot();
    const { isAtRest, ...obstacles } = await copy.run(makeChange(copy, observer, change, applied));
    const after = observer.snapshot();
    const restless = observer.restless();
    observer.stop();
    return {
      ...obstacles,
      ...differenceOf(before, after),
      unknowns: unknownsOf({ real, change, applied: placed, before, after, isAtRest, restless }),
    };
  } finally {
    await copy.stop();
  }
}

/**
 * The output of `kubectl get` has the resourceVersion of the real cluster, and the copy counts its own. An outdated one stays,
 * because the real cluster would refuse it too.
 */
function withoutCurrentVersion({ resources }: ClusterSnapshot): (object: ApiObject) => ApiObject {
  const keyOf = ({ name, resourceVersion }: ApiObject['metadata']): string => `${name} ${resourceVersion}`;
  const current = new Set(resources.flatMap(({ objects }) => objects.map(({ metadata }) => keyOf(metadata))));
  return (object) => {
    const { resourceVersion: _, ...metadata } = object.metadata;
    return current.has(keyOf(object.metadata)) ? { ...object, metadata } : object;
  };
}

function checkNodeNames(snapshot: ClusterSnapshot, { addNodes, kill = [], drain = [] }: Change): void {
  const names = objectsOf(snapshot, nodes).map(({ metadata }) => metadata.name);
  const unknown = [...kill, ...drain, ...(addNodes ? [addNodes.like] : [])].find((name) => !names.includes(name));
  if (unknown === undefined) return;
  throw new CodedError('unknown-node', `the cluster has no node "${unknown}". List its nodes with: kubectl get nodes`);
}

async function makeChange(
  copy: SimulatedCluster,
  { untilRest, snapshot }: CopyObserver,
  change: Change,
  objects: readonly ApiObject[],
) {
  const { addNodes, kill = [], drain = [] } = change;
  let isAtRest = true;
  if (addNodes) {
    await Promise.all(Array.from({ length: addNodes.count }, () => copy.addNode({ like: addNodes.like })));
    isAtRest = await untilRest();
  }
  const refused = await applyAll(copy, objects, change.namespace);
  if (objects.length > 0) {
    await copy.sleep(creationRetryMs(snapshot()));
    isAtRest = await untilRest();
  }
  if (kill.length > 0) {
    for (const node of copy.nodes.filter(({ name }) => kill.includes(name))) {
      node.kill();
      node.runtime.killAll();
    }
    // The cluster reacts only after the Leases of the nodes have expired.
    await copy.sleep(fencingTimes.revokeMs);
    isAtRest = await untilRest();
  }
  const draining = await startDrain(copy.client, drain);
  if (drain.length > 0) isAtRest = await untilRest(draining.evict);
  return { refused, blocked: draining.blocked(snapshot()), isAtRest };
}

/** Goes on after a refusal, as kubectl does. */
async function applyAll(
  copy: SimulatedCluster,
  objects: readonly ApiObject[],
  namespace: string | undefined,
): Promise<readonly Obstacle[]> {
  const refused: Obstacle[] = [];
  for (const object of objects.flatMap((each) => isolateObject(withoutSchedule(each)) ?? [])) {
    try {
      await applyObject(copy.client, object, { namespace, fieldManager: changeManager });
      // The next object can need the kind of a new definition, or the service account of a new namespace.
      await copy.sleep(100);
    } catch (error) {
      if (!(error instanceof StatusError || hasCode(error, 'unknown-kind'))) throw error;
      refused.push({ object: labelOf(object), reason: messageOf(error) });
    }
  }
  return refused;
}
