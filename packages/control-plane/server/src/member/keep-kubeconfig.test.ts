import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { certificateServes, readKubeconfig } from '@trireme/adapter-credentials';
import { holdSecrets } from '@trireme/membership/host';
import { createSecrets } from '@trireme/membership/node';
import { silentLogger } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { keepKubeconfig } from './keep-kubeconfig.ts';

it.each([400, -400])(
  'renews the kubeconfig within five seconds after a clock that was off by %i days',
  async (days) => {
    const directory = mkdtempSync(join(tmpdir(), 'trireme-kubeconfig-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const file = join(directory, 'kubeconfig');
    const time = createVirtualTime();
    const held = holdSecrets(await createSecrets('test', createSeededRandom(1), time.now()), () => undefined);
    let offsetMs = days * 86_400_000;
    await keepKubeconfig(
      { time: { ...time, now: () => time.now() + offsetMs }, logger: silentLogger },
      { held, record: { clusterName: 'test' } },
      file,
      'https://10.0.0.1:6443',
    );
    const isValid = () => certificateServes(readKubeconfig(file).cert, {}, time.now());
    expect(isValid()).toBe(false);
    offsetMs = 0;
    await time.advance(5000);
    await expect.poll(isValid).toBe(true);
  },
);
