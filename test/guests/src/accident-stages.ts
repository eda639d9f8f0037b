import { deepEqual, equal, match } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { consoleBlocks, lastReleaseCommit } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { databaseClaim, databaseEvents, databaseManifest, loadDatabaseImage } from './database.ts';
import { offerProgram } from './fill-nas.ts';
import { type Guest, limitMs } from './guest.ts';
import { type Rig, readGuide, type Stage } from './rig.ts';
import { createRowWriter, type RowWriter } from './row-writer.ts';

interface Scene extends Rig {
  readonly writer: RowWriter;
}

const kubectl = 'sudo trireme kubectl';
const waitLimit = `--timeout=${limitMs / 1000}s`;
const labelDataDisk = (label: string): string => `sudo e2label /dev/ubdb ${label}`;

/** A cluster of the last release gets a database, is upgraded, and has accidents. A client writes rows all the time. */
export function accidentStages(rig: Rig): readonly Stage[] {
  const scene = { ...rig, writer: createRowWriter(rig.guests.map(({ address }) => address)) };
  return Object.entries({
    [`set up with ${lastReleaseCommit}`]: setUp,
    'start a database': startDatabase,
    'upgrade to this checkout': upgrade,
    'cut the power of all, with late addresses': cutPower,
    'replace the machine of the database': replaceMachine,
    'reboot the machine of the database': reboot,
    'boot a server without its data disk': loseDataDiskWithOldUnits,
    'the same, after setup has written new units': loseDataDiskWithNewUnits,
  }).map(([name, run]) => ({ name, run: () => run(scene) }));
}

async function setUp({ m1, nas, follow, untilAllReady }: Scene): Promise<string> {
  await m1.type('sudo tee -a /etc/fstab', 'LABEL=data /var/lib/trireme ext4 nofail,x-systemd.device-timeout=30s 0 2\n');
  await m1.type(`${labelDataDisk('data')} && sudo systemctl daemon-reload && sudo mount --mkdir /var/lib/trireme`);
  offerProgram(nas, 'trireme-old');
  await follow(consoleBlocks(readGuide(lastReleaseCommit), 'Set up').flat());
  return (await untilAllReady()).join(', ');
}

async function startDatabase({ m1, writer }: Scene): Promise<string> {
  await m1.type(loadDatabaseImage);
  await m1.type(`${kubectl} apply -f -`, databaseManifest());
  writer.start();
  return await writer.expectNoLostRow();
}

async function upgrade({ m3, nas, writer, follow, untilAllReady }: Scene): Promise<string> {
  await follow(consoleBlocks(readGuide(), 'Upgrade').flat());
  offerProgram(nas, 'trireme-new');
  const versions = (await untilAllReady()).join(', ');
  match(versions, /^[\d.]+\+new$/);
  deepEqual(await databaseEvents(m3), ['empty'], 'the upgrade has restarted the database');
  return `${versions}; ${await writer.expectNoLostRow()}`;
}

async function cutPower(scene: Scene): Promise<string> {
  const { guests, router, writer } = scene;
  await Promise.all([router.switchOff(), ...guests.map((guest) => guest.powerOff())]);
  for (const guest of guests) await guest.powerOn();
  for (const guest of guests) await untilLogged(guest, /Started trireme-agent/);
  await sleep(30_000);
  router.switchOn();
  for (const guest of guests) await untilLogged(guest, /DHCPv4 address/);
  const addressedMs = performance.now();
  const rows = await writer.expectNoLostRow();
  const seconds = Math.round((performance.now() - addressedMs) / 1000);
  await expectSameCluster(scene);
  deepEqual(await databaseEvents(scene.m3), ['empty', 'data']);
  return `the database answers ${seconds} s after the last address; ${rows}`;
}

async function replaceMachine(scene: Scene): Promise<string> {
  const { m1, m3, writer, follow } = scene;
  await m1.type('sudo trireme backup repository set /mnt/nas/repository');
  // Rows after the last copy would be lost with the disk, and a copy under writes may be torn.
  await writer.stop();
  await m1.type(`sudo trireme backup save-claim ${databaseClaim}`);
  await follow(consoleBlocks(readGuide(), 'Practise the accidents')[0] ?? []);
  await m1.type(loadDatabaseImage);
  writer.start();
  const rows = await writer.expectNoLostRow();
  deepEqual(await databaseEvents(m3), ['data'], 'the database has started on an empty volume');
  await expectSameCluster(scene);
  const [, accept] = /(trireme volume accept [\w/-]+)/.exec(await m1.type('sudo trireme status')) ?? [];
  equal(accept, `trireme volume accept ${databaseClaim}`, 'status does not say that the volume came from a copy');
  await m1.type(`sudo ${accept}`);
  return rows;
}

async function reboot(scene: Scene): Promise<string> {
  const { m3, writer, boot } = scene;
  await m3.shutDown();
  await boot(m3);
  const rows = await writer.expectNoLostRow();
  deepEqual(await databaseEvents(m3), ['data', 'stopped', 'data']);
  await expectSameCluster(scene);
  return `the pod stopped in order; ${rows}`;
}

/** An upgrade keeps the units, so the server starts without its mount. */
function loseDataDiskWithOldUnits(scene: Scene): Promise<string> {
  return bootWithoutDataDisk(scene, /server of this machine waits for the data/);
}

async function loseDataDiskWithNewUnits(scene: Scene): Promise<string> {
  await scene.m1.type('sudo trireme setup');
  return await bootWithoutDataDisk(scene, /Dependency failed for trireme-server/);
}

/** The disk is hidden by another label. `refusal` is the line of the journal after which nothing more happens. */
async function bootWithoutDataDisk(scene: Scene, refusal: RegExp): Promise<string> {
  const { m1, writer, boot } = scene;
  await m1.type(labelDataDisk('hidden'));
  await m1.shutDown();
  await boot(m1);
  await untilLogged(m1, refusal);
  const { stdout, stderr } = await m1.run('sudo trireme status');
  match(stdout + stderr, /mount/i);
  equal(await m1.type('sudo find /var/lib/trireme -type f'), '');
  equal(await m1.type('ss -Hltn sport = 6443'), '');
  await m1.type(`${labelDataDisk('data')} && sudo mount /var/lib/trireme`);
  await expectSameCluster(scene);
  return `it founded nothing, and went on after the mount; ${await writer.expectNoLostRow()}`;
}

/** All are ready at their own addresses, and each server has the Secret of the guide. */
async function expectSameCluster({ guests, m1, untilAllReady }: Scene): Promise<void> {
  await untilAllReady();
  await m1.type(`${kubectl} wait pod/db-0 --for=condition=Ready ${waitLimit}`);
  const addresses = await m1.type(`${kubectl} get nodes -o 'jsonpath={..addresses[?(@.type=="InternalIP")].address}'`);
  equal(addresses, guests.map(({ address }) => address).join(' '));
  for (const guest of guests)
    equal(await guest.type(`${kubectl} get secret precious -o jsonpath={.data.answer}`), btoa('42'));
}

function untilLogged(guest: Guest, pattern: RegExp): Promise<unknown> {
  return eventually(`${guest.name} logs ${pattern}`, async () => pattern.exec(guest.journal())?.[0], limitMs);
}
