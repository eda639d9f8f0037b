import { atMost, type Demand, type Figure, type Row } from './report.ts';

const mostRatio = 1.1;

/** Beside another release, no work may take over a tenth more time or CPU. In `costs`, less is better. */
export function judgeRegressions(rows: readonly Row[], costs: readonly Figure[]): Demand[] {
  return [
    ...rows.flatMap(({ work, clients, ours, peer, peerWork }) =>
      ours && peer && peerWork === undefined
        ? [
            demand(`${work} at ${clients}: time`, peer.opsPerSecond / ours.opsPerSecond),
            demand(`${work} at ${clients}: CPU`, ours.cpuUsPerOp / peer.cpuUsPerOp),
          ]
        : [],
    ),
    ...costs.flatMap(({ name, ours, peer }) => (ours && peer ? [demand(name, ours.median / peer.median)] : [])),
  ];
}

const demand = (name: string, ratio: number): Demand => atMost(name, ratio, mostRatio);
