import { selectorOf } from '@trireme/api-machinery';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { nodeInfoOf } from './node-info.ts';
import { createSnapshot, matchingPods, type Snapshot, withNode, withoutNode, withoutPod, withPod } from './snapshot.ts';

type Step =
  | { readonly type: 'node' | 'no-node'; readonly name: string }
  | { readonly type: 'pod'; readonly name: string; readonly on: string; readonly app: string; readonly port: number }
  | { readonly type: 'no-pod'; readonly name: string };

const nodeName = fc.constantFrom('a', 'b', 'c');
const podName = fc.constantFrom('p', 'q', 'r', 's');
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ type: fc.constantFrom('node', 'no-node'), name: nodeName }),
  fc.record({
    type: fc.constant('pod'),
    name: podName,
    on: nodeName,
    app: fc.constantFrom('x', 'y'),
    port: fc.constantFrom(0, 80, 81),
  }),
  fc.record({ type: fc.constant('no-pod'), name: podName }),
);
const node = (name: string): Node => ({ apiVersion: 'v1', kind: 'Node', metadata: { name } });
const pod = (name: string, on = '', app = '', hostPort = 0): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'ns', labels: { app } },
  spec: {
    nodeName: on,
    containers: [{ name: 'c', ports: [{ containerPort: 1, hostPort }], resources: { requests: { cpu: '100m' } } }],
  },
});

/** The same facts, counted anew from plain maps. */
function facts(nodes: Iterable<string>, pods: readonly Pod[]) {
  return [...nodes].toSorted().map((name) => {
    const running = pods.filter(({ spec }) => spec.nodeName === name);
    return factsOf(nodeInfoOf(node(name), running));
  });
}

function factsOf({ name, pods, requested, scored, usedPorts }: Snapshot['nodes'][number]) {
  const amounts = [requested.get('cpu') ?? 0, scored.get('memory') ?? 0];
  return [name, pods.map(({ metadata }) => metadata.name).toSorted(), amounts, [...usedPorts].toSorted()];
}

it('shows the same as a count from the start, and never changes an older snapshot', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const nodes = new Set<string>();
      const pods = new Map<string, Pod>();
      let snapshot = createSnapshot();
      for (const each of steps) {
        const before = snapshot;
        const shownBefore = JSON.stringify(before.nodes.map(factsOf));
        if (each.type === 'pod') {
          const placed = pod(each.name, each.on, each.app, each.port);
          pods.set(each.name, placed);
          snapshot = withPod(snapshot, placed);
        } else if (each.type === 'no-pod') {
          pods.delete(each.name);
          snapshot = withoutPod(snapshot, pod(each.name));
        } else if (each.type === 'node') {
          nodes.add(each.name);
          snapshot = withNode(snapshot, node(each.name));
        } else {
          nodes.delete(each.name);
          snapshot = withoutNode(snapshot, each.name);
        }
        expect(JSON.stringify(before.nodes.map(factsOf))).toBe(shownBefore);
      }
      expect(snapshot.nodes.map(factsOf)).toEqual(facts(nodes, [...pods.values()]));
      const selector = selectorOf({ matchLabels: { app: 'x' } });
      const names = matchingPods(snapshot, 'ns', selector).map(({ metadata }) => metadata.name);
      const expected = [...pods.values()].filter(
        ({ metadata, spec }) => nodes.has(spec.nodeName ?? '') && selector.matches(metadata.labels),
      );
      expect(names.toSorted()).toEqual(expected.map(({ metadata }) => metadata.name).toSorted());
      expect(matchingPods(snapshot, 'other', selector)).toEqual([]);
    }),
    { numRuns: 200 },
  );
});
