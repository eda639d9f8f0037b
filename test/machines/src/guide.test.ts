import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { canRunContainers } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-guide';
const guide = readFileSync(join(import.meta.dirname, '../../../docs/guides/three-machines.md'), 'utf8');
/** `m1$ COMMAND`, a line that the command before it prints, or `# m1 and m2 lose their disks`. */
const lines = [...guide.matchAll(/^```console\n(.*?)\n```$/gms)].flatMap(([, block = '']) => block.split('\n'));

/** In the guide, … stands for any text. */
const patternOf = (line: string): RegExp =>
  new RegExp(`^${line.replaceAll(/[.|]/g, '\\$&').replaceAll('…', '.*')}$`, 'm');

describe.skipIf(!canRunContainers('the guide to three machines'))('the guide to three machines', () => {
  it('runs as printed', async () => {
    const nas = mkdtempSync(join(tmpdir(), 'trireme-nas-'));
    onTestFinished(() => rmSync(nas, { recursive: true, force: true }));
    copyProgram(join(nas, 'trireme-new'), { build: 'new' });
    const machines = await createSystemdMachines(clusterName, 'm1', 'm2', 'm3');
    const named = (text: string): readonly Machine[] => machines.filter(({ name }) => text.includes(name));
    // Control groups have the cluster's name, and other tests run on the same kernel.
    for (const first of named('m1')) {
      mkdirSync(first.path('/etc/trireme'));
      writeFileSync(first.path('/etc/trireme/config.yaml'), `cluster-name: ${clusterName}\n`);
    }

    const outputs = new Map<string, string>();
    let printed = '';
    let token = '';
    for (const line of lines) {
      const [, name = '', command] = /^(m\d)\$ (.*)$/.exec(line) ?? [];
      const [machine] = named(name);
      if (machine && command) {
        const typed = command
          .replace('sudo ', 'SUDO_USER=ada ')
          .replace('trireme.server.…', token)
          .replaceAll('/mnt/nas', nas);
        const { code, stdout, stderr } = await machine.run('sh', { input: `${typed}\n` });
        if (process.env.TRIREME_VERBOSE) process.stderr.write(`${line}\n${stderr}${stdout}\n`);
        expect(code, `${line}\n${stderr}${stdout}`).toBe(0);
        printed = stdout;
        outputs.set(line, stdout);
        token = /trireme\.server\.\S+/.exec(stdout)?.[0] ?? token;
      } else if (/^# .* loses? (its|their) disks?$/.test(line)) {
        await Promise.all(named(line).map((each) => each.wipeDisk()));
        await Promise.all(named(line).map((each) => each.powerOn()));
      } else expect(printed).toMatch(patternOf(line));
    }

    // Three members and three nodes after the upgrade.
    expect(outputs.get('m1$ sudo trireme status')?.match(/^m\d .*\+new\b/gm)).toHaveLength(6);
    for (const { path } of machines)
      expect(['/opt/trireme', '/var/lib/trireme', '/etc/trireme'].filter((each) => existsSync(path(each)))).toEqual([]);
  });
});
