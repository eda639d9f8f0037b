import { readdirSync, readFileSync } from 'node:fs';
import { canRunContainers, eventually, hasCommit, releasedProgram } from '@trireme/programs';
import { expect, it } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const release = '66b303d';

it.runIf(canRunContainers('the test of setup with another release') && hasCommit(release))(
  'only upgrade changes the release of a machine, from 0.2 on',
  async () => {
    const [machine] = (await createSystemdMachines('e2e-release', 'm1')) as [Machine];
    const { type } = machine;
    const refusal = async (line: string): Promise<string> => (await machine.run(line)).stderr;
    const upgrade = (flags: string) => type(`./trireme upgrade --allow-downtime ${flags}`.trim());
    const directory = releasedProgram(release);
    const old = `env TRIREME_ROOT=${directory} node ${directory}/dist/trireme.mjs`;
    await type(`${old} service install server --cluster-name e2e-release --history-retention 1h`);
    await eventually('the server is ready', async () => machine.log().includes(' ready ') || undefined);

    for (const command of ['setup', 'service install server'])
      expect(await refusal(`./trireme ${command}`)).toMatch(/it runs Trireme 0\.1 or 0\.2.*trireme upgrade\n$/s);
    await upgrade('');
    await type('./trireme setup --runtime simulated');
    const config = (): string => readFileSync(machine.path('/etc/trireme/config.yaml'), 'utf8');
    expect(config()).toContain('history-retention: 1h');

    copyProgram(machine.path('/var/lib/next'), { build: 'next' });
    await upgrade('--to /var/lib/next');
    const releases = readdirSync(machine.path('/opt/trireme/releases'));
    const [, remedy = ''] = /To keep the release, run: (.*)/.exec(await refusal('./trireme setup --max-pods 20')) ?? [];
    expect(remedy).toBe('/opt/trireme/current/trireme setup --max-pods 20');
    await type(remedy);
    expect(config()).toContain('max-pods: 20');
    expect(await type('trireme version')).toContain('+next');
    expect(readdirSync(machine.path('/opt/trireme/releases'))).toEqual(releases);
    await upgrade('--rollback');
    expect(await type('trireme version')).not.toContain('+next');
  },
);
