import type { Demand, Figure, Row } from '../report/report.ts';

/** Targets relative to kube-apiserver on etcd: throughput at least, CPU for each operation at most. */
const targets: Readonly<Record<string, { readonly throughput?: number; readonly cpu: number }>> = {
  create: { throughput: 5, cpu: 0.15 },
  get: { throughput: 10, cpu: 0.08 },
  'merge-patch': { throughput: 7, cpu: 0.12 },
  delete: { throughput: 10, cpu: 0.08 },
  'list-json': { cpu: 0.2 },
  'list-protobuf': { cpu: 0.2 },
  'list-table': { cpu: 0.2 },
  'watch-50/s': { cpu: 0.3 },
};
/** The number of clients at which throughput depends on CPU. */
const busyClients = 100;
const mostWatchLagRatio = 0.5;
const mostMemoryMb = 300;

export function judgeApi(rows: readonly Row[], figures: readonly Figure[]): Demand[] {
  return [
    ...rows.flatMap(({ work, clients, ours, peer, ratio }) => {
      const target = targets[work];
      if (!target || !ours || !peer || ratio === null || (clients !== busyClients && !/^(list|watch)/.test(work)))
        return [];
      const cpu = ours.cpuUsPerOp / peer.cpuUsPerOp;
      const { throughput } = target;
      return [
        ...(throughput === undefined
          ? []
          : [
              demand(
                `${work}: at least ${throughput} times the throughput`,
                ratio >= throughput,
                `${ratio.toFixed(2)} times`,
              ),
            ]),
        demand(`${work}: at most ${target.cpu} times the CPU`, cpu <= target.cpu, `${cpu.toFixed(2)} times`),
      ];
    }),
    ...rows.flatMap(({ work, ours, peer }) => {
      if (!work.startsWith('watch') || !ours || !peer) return [];
      const lag = ours.p99Ms / peer.p99Ms;
      const text = `${work}: at most ${mostWatchLagRatio} times the p99 of the delay`;
      return [demand(text, lag <= mostWatchLagRatio, `${lag.toFixed(2)} times`)];
    }),
    ...figures.flatMap(({ name, ours }) =>
      name.endsWith('with 10000 pods') && ours
        ? [demand(`${name}: at most ${mostMemoryMb} MB`, ours.worst <= mostMemoryMb, `${ours.worst.toFixed(0)} MB`)]
        : [],
    ),
  ];
}

const demand = (text: string, met: boolean, seen: string): Demand => ({ text, met, seen });
