import { deepEqual, equal, match } from 'node:assert/strict';
import { eventually } from '@trireme/programs';
import { databaseEvents, databaseManifest, loadDatabaseImage } from './database.ts';
import { offerProgram } from './fill-nas.ts';
import { type Guest, limitMs } from './guest.ts';
import type { Rig, Stage } from './rig.ts';
import { createRowWriter } from './row-writer.ts';

const hasRestarted = (guest: Guest): boolean => guest.journal().includes('reboot: Restarting system');

/** User-Mode Linux cannot open its network card again after a restart of its own. */
async function powerCycleAtRestart(guest: Guest): Promise<void> {
  await eventually(`${guest.name} restarts`, async () => hasRestarted(guest) || undefined, limitMs);
  await guest.powerOff();
  await guest.powerOn();
}

/** A server with a node, and a node. A client writes to a database on a replicated volume. */
export function rebootStages({ m1, m3, nas, router, boot }: Rig): readonly Stage[] {
  const guests = [m1, m3];
  const writer = createRowWriter(guests.map(({ address }) => address));
  const reboot = 'trireme reboot --if-needed --allow-downtime';
  return Object.entries({
    async 'set up two guests with a database'() {
      offerProgram(nas, 'trireme-first');
      router.switchOn();
      await boot(...guests);
      await m1.type('sudo ./trireme setup --timeout 10m');
      const token = await m1.type('sudo trireme token create');
      await m3.type(`sudo ./trireme setup --join ${m1.address}:6443 --token-file - --timeout 10m`, token);
      await m1.type(loadDatabaseImage);
      await m1.type('sudo trireme kubectl apply -f -', databaseManifest('replicated'));
      writer.start();
      return writer.expectNoLostRow();
    },
    async 'reboot both, from a service'() {
      for (const guest of guests) await guest.type('sudo touch /run/reboot-required');
      await eventually('a reboot could begin', () => m1.type(`sudo ${reboot} --dry-run`), limitMs);
      await m1.type(`sudo systemd-run --no-block --service-type=oneshot /usr/local/bin/${reboot}`);
      await Promise.all(guests.map(powerCycleAtRestart));
      match(
        await eventually('the run ends', () => m1.type('sudo trireme reboot --status'), limitMs),
        /Rebooted: m3, m1/,
      );
      deepEqual(guests.map(hasRestarted), [false, false]);
      return writer.expectNoLostRow();
    },
    async 'shut down, and switch the node on first'() {
      match((await m1.run('sudo trireme shutdown --yes')).stdout, /The nodes have stopped/);
      for (const guest of guests) await guest.untilOff();
      await boot(m3, m1);
      const rows = await writer.expectNoLostRow();
      const events = (await Promise.all(guests.map(databaseEvents))).flat();
      equal(
        events.filter((event) => event === 'stopped').length * 2 + 1,
        events.length,
        `a stop was not in order: ${events}`,
      );
      return rows;
    },
  }).map(([name, run]) => ({ name, run }));
}
