import { atMost, type Demand, type Figure, type Row } from '../report/report.ts';

interface Target {
  readonly throughput?: number;
  readonly cpu?: number;
  readonly p99?: number;
}

/** By workload and clients, relative to kube-apiserver on etcd: throughput at least, CPU for each operation and p99 at most. */
const targets = new Map<string, Target>([
  ['create at 1', { throughput: 1.3 }],
  ['create at 100', { throughput: 4 }],
  ['get at 100', { throughput: 10, cpu: 0.08 }],
  ['merge-patch at 100', { throughput: 7, cpu: 0.12 }],
  ['delete at 100', { throughput: 10, cpu: 0.08 }],
  ['list-json at 1', { cpu: 0.2 }],
  ['list-protobuf at 1', { cpu: 0.4 }],
  ['list-table at 1', { cpu: 0.2 }],
  ['watch-50/s at 1000', { cpu: 0.4, p99: 0.8 }],
  ['watch-burst at 1000', { cpu: 0.4, p99: 0.8 }],
]);
export const firstListName = 'first list in protobuf, CPU';
const mostFirstListRatio = 0.4;
const mostMemoryMb = 300;

export function judgeApi(rows: readonly Row[], figures: readonly Figure[]): Demand[] {
  return [
    ...rows.flatMap(({ work, clients, ours, peer, ratio }) => {
      if (!ours || !peer || ratio === null) return [];
      const name = `${work} at ${clients}`;
      const { throughput, cpu, p99 } = targets.get(name) ?? {};
      const text = `${name}: throughput at least ${throughput} times`;
      return [
        ...(throughput ? [{ text, met: ratio >= throughput, seen: `${ratio.toFixed(2)} times` }] : []),
        ...(cpu ? [atMost(`${name}: CPU`, ours.cpuUsPerOp / peer.cpuUsPerOp, cpu)] : []),
        ...(p99 ? [atMost(`${name}: p99`, ours.p99Ms / peer.p99Ms, p99)] : []),
      ];
    }),
    ...figures.flatMap(({ name, ours, peer }) => {
      if (name === firstListName && ours && peer) return atMost(name, ours.median / peer.median, mostFirstListRatio);
      return name.endsWith('with 10000 pods') && ours ? atMost(name, ours.worst, mostMemoryMb, 'MB') : [];
    }),
  ];
}
