import { isNodeSimulated } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import { nodes } from '@trireme/schema/resources';
import { type Finding, waiting } from '../finding.ts';
import { list, type Reading } from '../reads.ts';

/** A finding for an Ingress or a Gateway without an address, if all nodes are simulated. */
export function* withoutDataPath(object: ApiObject): Reading<Finding | undefined> {
  const all = (yield* list(nodes)) ?? [];
  const isSimulated = all.every(isNodeSimulated);
  if (all.length === 0 || !isSimulated) return undefined;
  return waiting(object, 'NoAddress', 'has no address, because the nodes are simulated and carry no traffic', {
    next: 'To send requests, use a cluster with real containers.',
  });
}
