import { expect, it } from 'vitest';
import { checkPlacements } from './check-placements.ts';
import { podOf } from './pod-of.ts';
import { nodeName, workloads } from './workloads.ts';

/** Each digit is the node of one pod; 'x' is a node that does not exist. */
it.each<[work: keyof typeof workloads, right: string, wrong: string, error: string]>([
  ['basic', '00', '0x', 'none of the nodes'],
  ['pod-affinity', '009', '099', 'outside the region'],
  ['pod-anti-affinity', '01', '11', 'two pods'],
  ['preferred-affinity', '0000', '0123', 'gather'],
  ['node-affinity', '0134', '0135', 'third zone'],
  ['topology-spread', '03690', '036903', 'zones differ'],
  ['preemption', '01', '00', '6000m CPU'],
])('%s: accepts pods on the nodes %s, and not on %s', (work, right, wrong, error) => {
  const workload = workloads[work];
  const podsOn = (nodes: string) =>
    [...nodes].map((node, index) => podOf(workload.measured, 'measured', index, nodeName(Number(node))));
  expect(() => checkPlacements(workload, podsOn(right), 10)).not.toThrow();
  expect(() => checkPlacements(workload, podsOn(wrong), 10)).toThrow(error);
});
