import { setFlagsFromString } from 'node:v8';
import { describeEnvironment } from '../report/environment.ts';
import { judgeRegressions } from '../report/judge-regressions.ts';
import type { Report } from '../report/report.ts';
import { openWorkshop } from '../run/processes.ts';
import { profileEnvironment } from '../run/profile.ts';
import type { Release } from '../run/release.ts';
import { createSession, warnOfMachine } from '../run/session.ts';
import { findUpstream, ourControlPlane } from './control-planes.ts';
import { type FleetResult, figuresOf, judgeBesideUpstream, judgeOurs } from './judge-fleet.ts';
import { type FleetPlan, type FleetSize, measureFleet } from './measure-fleet.ts';

export interface FleetOptions extends FleetPlan {
  readonly sizes: readonly FleetSize[];
  /** Directory with the programs of the peer, or 'none'. */
  readonly peer: string | undefined;
  readonly against: Release | undefined;
  readonly profile: string | undefined;
  readonly directory: string;
}

/** Measures one server under many nodes, and then the peer, for each size. */
export async function benchFleet(options: FleetOptions, say: (line: string) => void): Promise<Report> {
  const { against } = options;
  // Otherwise the generator collects its whole heap for each 64 MB of events, and its pauses count as the server's.
  setFlagsFromString('--external-memory-accounted-in-global-limit');
  setFlagsFromString('--heap-growing-percent=400');
  setFlagsFromString('--no-parallel-scavenge');
  const ours = ourControlPlane('trireme', { env: profileEnvironment(options.profile) });
  const peer = against
    ? ourControlPlane(against.title, { program: against.command })
    : await findUpstream(options.peer, say);
  const workshop = await openWorkshop(options.directory);
  const session = createSession(workshop, say);
  try {
    await warnOfMachine(session);
    const results: FleetResult[] = [];
    for (const size of options.sizes) {
      const plan = { ...options, ...size };
      results.push({
        ...size,
        ours: await measureFleet(session, ours, plan),
        peer: peer && (await measureFleet(session, peer, plan)),
      });
    }
    return {
      benchmark: 'fleet',
      date: new Date().toISOString(),
      contenders: { ours: ours.title, peer: peer?.title },
      environment: describeEnvironment(workshop.directory),
      method: [
        `One server with default settings; ${options.sizes.map(({ nodes, pods }) => `${nodes} nodes and ${pods} pods`).join(', then ')}. The sides run in turn.`,
        'Each node has its own connection and certificate, watches its pods, Services and EndpointSlices in protobuf, and renews its Lease.',
        'CPU and resident memory are sums of all processes of a side. The generator shares their cores.',
      ],
      rows: [],
      figures: results.flatMap((result) => figuresOf(result)),
      demands: results.flatMap((result) => [
        ...judgeOurs(result, results[0] ?? result),
        ...(against ? judgeRegressions([], figuresOf(result, ['time', 'cpu', 'memory'])) : judgeBesideUpstream(result)),
      ]),
      warnings: session.warnings,
      failed: session.failed,
    };
  } finally {
    await workshop.close();
  }
}
