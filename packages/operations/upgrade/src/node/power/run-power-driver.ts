import { rmSync } from 'node:fs';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { requestJson } from '@trireme/client';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import { serverTarget } from '@trireme/target';
import { type PartPlace, type PowerGoal, upgradePaths } from '@trireme/upgrade-api';
import { upgradeFiles } from '@trireme/upgrade-api/node';
import { type Ask, drivePower, type PowerPorts } from '../../host/drive-power.ts';
import type { RebootRun } from '../../power/decide-reboot.ts';
import { timed } from '../api-requests.ts';
import { type ObservedCluster, observeCluster } from '../driver/observe-cluster.ts';
import { startReporter } from '../driver/reporter.ts';
import { beatMs, staleMs } from '../driver/upgrade-record.ts';
import { cancelResume, resumeAtBoot } from '../job/resume-at-boot.ts';

/** A driver across the boot of its machine. That machine is the last, so the rest of the run orders no reboot. */
interface SavedDriver {
  readonly goal: PowerGoal;
  readonly run: RebootRun;
  readonly lines: readonly string[];
}

export function askOf(observed: ObservedCluster): Ask {
  return (request) => requestJson(observed.api() as HttpTransport, { ...request, signal: AbortSignal.timeout(20_000) });
}

/** Drives a reboot or shutdown beside the member at `place`. Without a goal, it continues after the boot of this machine. */
export async function runPowerDriver(time: Time, place: PartPlace, given: PowerGoal | undefined): Promise<void> {
  const files = upgradeFiles(place.directory);
  const forget = (): void => {
    cancelResume(place);
    rmSync(files.reboot, { force: true });
  };
  const saved = given ? undefined : readJsonFile<SavedDriver>(files.reboot);
  if (!given) forget();
  const goal = given ?? saved?.goal;
  if (!goal) return;
  const observed = observeCluster(serverTarget(place.directory), goal.without, { asksLocalParts: true });
  // A machine that is off refuses no connection, so the driver needs longer to turn to another member.
  const first = { id: goal.id, wish: goal.wish, lines: saved?.lines ?? [], silenceMs: 2 * staleMs };
  const reporter = startReporter(time, files.progress, observed, first, goal.replaces);
  const ask = askOf(observed);
  let hasSaved = false;
  const ports: PowerPorts = {
    ...reporter.ports,
    ask,
    observe: observed.observe,
    handOver: () => ask({ method: 'POST', path: upgradePaths.handOver, body: {} }),
    async release(outcome) {
      await reporter.finish(outcome);
      // The command must read the outcome before the API ends.
      await sleep(time, beatMs);
    },
    async give(part, order, run) {
      if (run && observed.placeOf(part)) {
        if (!hasSaved)
          ports.say(`${part.name} drives this run, and ends it after its boot. See then: ./trireme reboot --status`);
        hasSaved = true;
        const lines = await reporter.announceSilence(goal.timeoutMs + staleMs);
        writeFileDurably(files.reboot, JSON.stringify({ goal, run, lines } satisfies SavedDriver), 0o600);
        resumeAtBoot({ type: 'power', place });
      }
      const { transport, path } = observed.routeTo(part);
      await requestJson(transport, timed('POST', `${path}/machine`, order));
    },
  };
  await reporter.finish(drivePower(ports, goal, saved?.run).finally(() => hasSaved && forget()));
}
