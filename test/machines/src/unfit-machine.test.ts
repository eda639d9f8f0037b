import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-unfit';

/** It prints its version, and runs nothing. */
const brokenRunc = '#!/bin/sh\n[ "$1" = --version ] && exec echo runc version 1.1.5\nexit 1\n';

describe.skipIf(!canRunContainers('tests on several machines'))('a machine that cannot run containers', () => {
  it('is a node that is not Ready, and says why', async () => {
    const [machine] = (await createMachines(clusterName, 'unfit')) as [Machine];
    writeFileSync(join(machine.disk, 'runc'), brokenRunc, { mode: 0o755 });
    machine.start(`./trireme server --cluster-name ${clusterName}`);
    const token = await eventually('the server runs', async () => {
      return /trireme\.agent\.\S+/.exec((await machine.run('./trireme token')).stdout)?.[0];
    });
    machine.start(`env PATH=/var/lib:${process.env.PATH} ./trireme agent --join ${machine.address} --token ${token}`);
    const ready = await eventually('the node reports the failure', async () => {
      const { items } = JSON.parse(await machine.type('./trireme kubectl get nodes -o json'));
      const found = items[0]?.status.conditions?.find(({ type }: { type: string }) => type === 'Ready');
      return found?.message.includes('runc') ? found : undefined;
    });
    expect(ready).toMatchObject({ status: 'False', message: expect.stringContaining('reason:CannotStartContainers') });
  });
});
