import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { hasPrograms } from '@trireme/programs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLab, type Lab } from './lab.ts';

const withoutLoops = '--disable-scheduler --disable-controller-manager';

describe.runIf(hasPrograms('the repository of a cluster', 'restic'))('the repository of a cluster', () => {
  let lab: Lab;
  beforeEach(() => {
    lab = createLab();
  });
  afterEach(() => lab.close());

  const status = async (name: string): Promise<string> => (await lab.run(`status --data-dir ${name}`)).stdout;

  it('is rehearsed, and only a command creates it again', async () => {
    const url = lab.path('repository');
    await lab.startServer('s1', withoutLoops);
    expect(await lab.refusal('backup check --data-dir s1')).toContain('has no repository');
    expect(await lab.type(`backup repository set ${url} --data-dir s1`)).toContain('new, empty');
    expect(await lab.type('backup check --data-dir s1')).toContain('The rehearsal passed');
    expect(await status('s1')).toContain('The last rehearsal of a restore passed');

    for (const name of readdirSync(`${url}/data`)) rmSync(`${url}/data/${name}`, { recursive: true });
    expect(await lab.refusal('backup check --data-dir s1')).toContain('restore the backup');
    expect(await status('s1')).toContain('The rehearsal of a restore failed');

    renameSync(url, `${url}.away`);
    expect(await lab.refusal('backup check --data-dir s1')).toContain(`set ${url} --create`);
    expect(existsSync(url)).toBe(false);
    await lab.type(`backup repository set ${url} --create --data-dir s1`);
    await lab.type('backup check --data-dir s1');
    expect(existsSync(lab.path('s1/rehearsal'))).toBe(false);
  });

  it('gives older backups after a rotation of its key, to a cluster that only reads it at first', async () => {
    const repository = `--backup-repository ${lab.path('repository')}`;
    const server = await lab.startServer('s1', `${withoutLoops} ${repository}`);
    const [, id] = /the backup (\w+)/.exec(await lab.type('backup check --data-dir s1')) ?? [];
    lab.write('former', await lab.type('backup passphrase --data-dir s1'));
    const passphrase = await lab.type('backup rotate-key --data-dir s1');
    lab.write('new', passphrase);
    await server.stop();
    expect(await lab.refusal(`backup list ${repository} --passphrase-file former`)).toContain('passphrase is wrong');

    const restore = `backup restore ${id} ${repository} --passphrase-file new --data-dir s2 --config s2.yaml`;
    expect(await lab.type(restore)).toContain('backup repository resume');
    await lab.startServer('s2', '--config s2.yaml');
    expect(await lab.type('backup passphrase --data-dir s2')).toBe(passphrase);
    await expect.poll(() => status('s2')).toContain('only reads the repository');
    await lab.type('backup repository resume --data-dir s2');
    await expect.poll(() => lab.type('backup list --data-dir s2')).toContain('cluster, from s2');
  });
});
