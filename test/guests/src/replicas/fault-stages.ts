import { equal, match, ok } from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { outputOf } from '@trireme/ecosystem';
import { eventually, waitLimit } from '@trireme/programs';
import { createSeededRandom } from '@trireme/testkit';
import type { Guest } from '../guest.ts';
import { type Pair, type Scene, type Stages, untilMarked, untilPaired, untilRecord } from './scene.ts';

const faultCount = 30;

/** Each fault begins with two equal copies, ends its cause, and may return what it measured. */
type Fault = (scene: Scene, pair: Pair) => Promise<unknown>;

const faults: Readonly<Record<string, Fault>> = {
  "cut the power of the pod's machine": (scene, { primary }) => cutPower(scene, primary),
  'cut the power of the other machine': (scene, { secondary }) => cutPower(scene, secondary),
  async 'cut the power of both'({ boot }, { primary, secondary }) {
    await Promise.all([primary.powerOff(), secondary.powerOff()]);
    await boot(primary, secondary);
  },
  'cut the link between the copies': (scene, pair) => withoutLink(pair, () => nextCommit(scene)),
  async "cut off the pod's machine"(scene, { primary }) {
    await ip(`link set ${primary.tap} nomaster`);
    return nextCommit(scene).finally(() => ip(`link set ${primary.tap} master hub`));
  },
  "fail the pod's disk": (scene, { primary }) =>
    withFailedDisk(primary, () => untilMarked(scene, primary).then(() => undefined)),
  'fail the other disk': (scene, { secondary }) =>
    withFailedDisk(secondary, () => untilMarked(scene, secondary).then(() => undefined)),
  async 'cut the link while the store is away'({ server, writer }, pair) {
    await server.stop();
    await writer.untilNextRow();
    await withoutLink(pair, async () => {
      await sleep(3000);
      const before = writer.count();
      await sleep(12_000);
      equal(writer.count(), before, 'a copy has written alone without the mark');
      await server.start();
      await writer.untilNextRow();
    });
  },
  /** Nothing records that the other copy misses rows, and it returns first. */
  async 'fail a disk while the store is away, then cut the power of both'(scene, { primary, secondary, port }) {
    await scene.server.stop();
    // Its agent would end the connection, and the primary would freeze.
    await secondary.type('sudo systemctl kill --kill-whom=main --signal=STOP trireme-agent');
    await withFailedDisk(secondary, () => rowsArrive(scene));
    await Promise.all([primary.powerOff(), secondary.powerOff()]);
    await Promise.all([scene.server.start(), scene.boot(secondary)]);
    await expectRefusal(scene, { primary, secondary, port }, /may have newer data/);
  },
  /** The restored store calls both copies good, and the outdated one has not heard of its mark. */
  async 'restore the store to before a mark, without the good copy'(scene, pair) {
    const { server, scratch } = scene;
    const [backup, passphrase] = [join(scratch, 'backup.tar.age'), join(scratch, 'passphrase')];
    rmSync(backup, { force: true });
    writeFileSync(passphrase, 'only for this backup of a test');
    await server.type('backup save', backup, '--passphrase-file', passphrase);
    await ip(`link set ${pair.secondary.tap} nomaster`);
    await rowsArrive(scene);
    await Promise.all([pair.primary.powerOff(), server.stop()]);
    const config = ['--config', join(scratch, 'config.yaml')];
    await server.type('backup restore --force', backup, '--passphrase-file', passphrase, ...config);
    await ip(`link set ${pair.secondary.tap} master hub`);
    await server.start();
    await untilRecord(scene, 'the record is doubted', ({ confirmedBy }) => confirmedBy);
    await expectRefusal(scene, pair, /the cluster was restored/);
  },
};

/** Each kind equally often. TRIREME_TEST_SEED chooses their order and their moments. */
export function faultStages(): Stages {
  const random = createSeededRandom(Number(process.env.TRIREME_TEST_SEED ?? 1));
  const kinds = Object.entries(faults);
  const shuffled = () => kinds.map((kind) => ({ kind, rank: random.float() })).sort((a, b) => a.rank - b.rank);
  const order = Array.from({ length: faultCount / kinds.length }, shuffled).flat();
  return Object.fromEntries(
    order.map(({ kind: [name, fault] }, i) => [`${i + 1}. ${name}`, faultStage(fault, random.float() * 3000)]),
  );
}

export function faultStage(fault: Fault, delayMs = 0): Stages[string] {
  return async (scene) => {
    const pair = await untilPaired(scene);
    await sleep(delayMs);
    const measured = await fault(scene, pair);
    await scene.server.kubectl(`wait --for=condition=Ready nodes --all ${waitLimit}`);
    await scene.writer.untilNextRow();
    await untilPaired(scene);
    return [measured, await scene.writer.expectNoLostRow()].filter(Boolean).join('; ');
  };
}

export const ip = (line: string): Promise<string> => outputOf('ip', line.split(' '));

export async function nextCommit({ writer }: Scene): Promise<string> {
  const startMs = performance.now();
  await writer.untilNextRow();
  return `next commit after ${Math.round((performance.now() - startMs) / 1000)} s`;
}

async function rowsArrive({ writer }: Scene): Promise<void> {
  for (let i = 0; i < 3; i++) await writer.untilNextRow();
}

async function cutPower(scene: Scene, guest: Guest): Promise<string> {
  await guest.powerOff();
  return nextCommit(scene).finally(() => scene.boot(guest));
}

/** Isolated ports of a bridge reach all ports but each other. */
async function withoutLink<T>({ primary, secondary }: Pair, work: () => Promise<T>): Promise<T> {
  const isolate = (state: string) =>
    Promise.all([primary, secondary].map(({ tap }) => ip(`link set ${tap} type bridge_slave isolated ${state}`)));
  await isolate('on');
  return work().finally(() => isolate('off'));
}

/** The kernel fails each read and write of DRBD's data and metadata. */
async function withFailedDisk(guest: Guest, work: () => Promise<void>): Promise<void> {
  const fail = (percent: number) =>
    guest.type(`cd /sys/module/drbd/parameters && sudo sh -c 'echo 63 >enable_faults; echo ${percent} >fault_rate'`);
  await fail(100);
  await work().finally(() => fail(0));
}

/** Sends the pod to the stale copy as an impatient person would, sees it wait there, and boots the machine with the newer copy. */
async function expectRefusal(
  { server, boot, writer }: Scene,
  { primary, secondary }: Pair,
  reason: RegExp,
): Promise<void> {
  const before = writer.count();
  await server.kubectl(`cordon ${primary.name}`);
  await server.kubectl('delete pod db-0 --force');
  const message = await eventually(`the pod waits on ${secondary.name}`, async () => {
    const uid = await server.kubectl('get pod db-0 -o jsonpath={.metadata.uid}');
    const events = await server.kubectl(
      `get events --field-selector involvedObject.uid=${uid} -o jsonpath={..message}`,
    );
    return reason.test(events) || writer.count() > before ? events : undefined;
  });
  ok(writer.count() === before, 'a stale copy has served');
  match(message, reason);
  await server.kubectl(`uncordon ${primary.name}`);
  await boot(primary);
}
