import { randomUUID } from 'node:crypto';
import { createSystemTime } from '@trireme/adapter-system';
import { counted, messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import type { Target } from '@trireme/target';
import { type PowerGoal, type RebootNeed, upgradePaths } from '@trireme/upgrade-api';
import { type ClusterView, labelOf, type Part } from '../../cluster-view.ts';
import type { Outcome } from '../../host/drive.ts';
import { listPods, tryEvictions } from '../../host/drive-power.ts';
import { disruptedPods, hasOwnCordon, isOnlyNode, leavingPods } from '../../power/drain.ts';
import { driverOf, machinesOf, type PowerWish, planReboot, planShutdown } from '../../power/plan-power.ts';
import { namesOf, nodeOf } from '../../power/power-view.ts';
import { timed } from '../api-requests.ts';
import { type ObservedCluster, observeCluster } from '../driver/observe-cluster.ts';
import { readRecord } from '../driver/upgrade-record.ts';
import { findFirstRefusal, findRefusedWrite, unchanged } from '../find-refusal.ts';
import { followEarlier, followRecord, type Say } from '../follow-run.ts';
import { askOf } from './run-power-driver.ts';

export interface PowerOptions extends PowerWish {
  readonly type: PowerGoal['type'];
  readonly timeout: number;
  readonly ifNeeded?: boolean;
  readonly drain?: boolean;
  readonly dryRun?: boolean;
  readonly status?: boolean;
  /** Asked before a shutdown. */
  confirm(question: string): Promise<boolean>;
}

interface Session {
  readonly time: Time;
  readonly observed: ObservedCluster;
  readonly say: Say;
}

const silentDriver: Outcome = {
  isSuccess: false,
  text: 'The driver reports nothing. See ./trireme status and ./trireme reboot --status. Then run the command for the remaining machines',
};

/** Plans a reboot or shutdown, lets a member drive it, and follows it. The driver goes on if this process ends. */
export async function runPower(target: Target, options: PowerOptions, say: Say): Promise<Outcome> {
  if (target.keeper)
    return unchanged('a cluster of up has no machines of its own. Use ./trireme down and ./trireme up');
  if (target.directory !== undefined && target.members.length === 0) {
    const text = 'this machine is only a node, which gives no orders. The same command on a server covers it';
    // All machines can have the same timer.
    return { ...unchanged(text), isSuccess: options.ifNeeded === true };
  }
  const observed = observeCluster(target, options.skipNode, { asksLocalParts: true });
  const session = { time: createSystemTime(), observed, say };
  try {
    const view = await observed.observe();
    const refusal = await findFirstRefusal(observed.api(), view, options.skipNode);
    if (refusal) return unchanged(refusal);
    if (options.status) return await showLastRun(session);
    const { needs, unknown = '' } = options.ifNeeded ? await askNeeds(observed, view, options) : {};
    const outcome = await planAndRun(session, view, options, needs);
    return unknown
      ? { isSuccess: false, text: `${outcome.text}. Left out, because their need is unknown: ${unknown}` }
      : outcome;
  } finally {
    await observed.close();
  }
}

/** The goal names the boots of `view`, so a command that has waited for another one reboots no machine again. */
async function planAndRun(
  session: Session,
  view: ClusterView,
  options: PowerOptions,
  needs: Parameters<typeof planReboot>[2],
): Promise<Outcome> {
  const { time, observed, say } = session;
  const { type, names = [], skipNode: without = [], drain: drains = true, timeout: timeoutMs } = options;
  const { machines, notes, obstacle } =
    type === 'reboot' ? planReboot(view, options, needs) : planShutdown(view, options);
  const wish = [
    type,
    ...names,
    ...(needs ? ['--if-needed'] : []),
    ...without.map((name) => `--skip-node ${name}`),
  ].join(' ');
  const planned: PowerGoal = { id: randomUUID(), type, wish, machines, drains, timeoutMs, without };
  for (const note of notes) say(note);
  const earlier = options.dryRun ? {} : await followEarlier(time, observed, planned, say);
  if (earlier.outcome) return earlier.outcome;
  const goal = { ...planned, replaces: earlier.stoppedId };
  const refusal = obstacle ?? (await findRefusedWrite(observed.api() as HttpTransport, goal));
  const driver = driverOf(view);
  if (refusal || !driver) return unchanged(refusal ?? 'no member answers. See ./trireme status');
  if (machines.length === 0 && !goal.replaces && !view.nodes?.some(hasOwnCordon))
    return { isSuccess: true, text: 'There is no machine to reboot' };
  if (options.dryRun) return printPlan(session, view, goal);
  if (
    type === 'shutdown' &&
    !(await options.confirm(`Power off ${namesOf(machines)}? No command can switch them on again.`))
  )
    return unchanged('to go on without a question, add --yes');
  return start(session, driver, goal);
}

async function start(session: Session, driver: Part, goal: PowerGoal): Promise<Outcome> {
  const { time, observed, say } = session;
  await requestJson(observed.routeTo(driver).transport, timed('POST', upgradePaths.startPower, goal));
  const outcome = await followRecord(
    time,
    observed,
    goal.id,
    say,
    (other) => !other.outcome && other.id !== goal.replaces,
  );
  // A command that began at the same moment may have got the lock.
  if (!outcome) return (await followEarlier(time, observed, goal, say)).outcome ?? silentDriver;
  if (goal.type === 'reboot' || driver.isLocal) return outcome;
  say(outcome.text);
  const left = await untilSilent(session, goal);
  return left
    ? { isSuccess: false, text: `These still answer: ${left}. Run systemctl poweroff there` }
    : { ...outcome, text: 'The servers have stopped answering' };
}

/** Returns the members that still answer when the time is over. */
async function untilSilent({ time, observed }: Session, { machines, timeoutMs }: PowerGoal): Promise<string> {
  for (const dueMs = time.monotonic() + timeoutMs; ; await sleep(time, 1000)) {
    const left = (await observed.observe()).parts.filter(
      ({ id, version }) => version && machines.some(({ member }) => member === id),
    );
    if (left.length === 0 || time.monotonic() > dueMs) return left.map(labelOf).join(', ');
  }
}

async function showLastRun({ time, observed, say }: Session): Promise<Outcome> {
  const { record } = await readRecord(observed.api() as HttpTransport);
  if (!record?.wish) return { isSuccess: true, text: 'The cluster has no record of a reboot' };
  say(`The last run is "${record.wish}", from ${record.machine}`);
  return (await followRecord(time, observed, record.id, say)) ?? silentDriver;
}

async function askNeeds(observed: ObservedCluster, view: ClusterView, { names = [] }: PowerWish) {
  const asked = machinesOf(view).filter(({ name }) => names.length === 0 || names.includes(name));
  const answers = await Promise.all(
    asked.map(async ({ name, bootId, member, node = '' }) => {
      const { transport, path } = observed.routeTo({ name, id: member ?? node });
      const request = { path: `${path}/machine`, signal: AbortSignal.timeout(40_000) };
      return {
        name,
        bootId,
        need: await requestJson<RebootNeed>(transport, request).then(({ isNeeded }) => isNeeded, messageOf),
      };
    }),
  );
  return {
    needs: new Map(answers.map(({ bootId, need }) => [bootId, need])),
    unknown: answers.flatMap(({ name, need }) => (typeof need === 'string' ? `${name} (${need})` : [])).join(', '),
  };
}

async function printPlan({ observed, say }: Session, view: ClusterView, goal: PowerGoal): Promise<Outcome> {
  const steps = goal.type === 'reboot' ? await rebootSteps(observed, view, goal) : shutdownSteps(goal);
  for (const [index, step] of steps.entries()) say(`${index + 1}. ${step}`);
  const { record } = await readRecord(observed.api() as HttpTransport);
  if (record && !record.outcome) return unchanged(`an earlier run from ${record.machine} has not ended`);
  return { isSuccess: true, text: 'Nothing was changed' };
}

function shutdownSteps({ machines }: PowerGoal): readonly string[] {
  const steps = {
    'Stop the pods of': machines.filter(({ node }) => node),
    'Power off the nodes': machines.filter(({ member }) => !member),
    'Power off the servers': machines.filter(({ member }) => member),
  };
  return Object.entries(steps).flatMap(([text, some]) => (some.length > 0 ? `${text} ${namesOf(some)}` : []));
}

async function rebootSteps(
  observed: ObservedCluster,
  view: ClusterView,
  { machines, drains }: PowerGoal,
): Promise<readonly string[]> {
  const { nodes = [] } = view;
  const ask = askOf(observed);
  const pods = await listPods(ask);
  const steps = machines.map(async (machine) => {
    const { name } = machine;
    const node = nodeOf(view, machine);
    if (!node || !drains || isOnlyNode(nodes, name)) return `${name}: reboot, check`;
    const refusal = await tryEvictions(ask, disruptedPods(pods, name)).then(() => '', messageOf);
    return `${name}: evict ${counted(leavingPods(pods, node).length, 'pod')}, reboot, check${refusal && `. It would wait now: ${refusal}`}`;
  });
  return [
    ...nodes.filter(hasOwnCordon).map(({ metadata }) => `${metadata.name}: uncordon`),
    ...(await Promise.all(steps)),
  ];
}
