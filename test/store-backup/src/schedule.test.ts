import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { canUseS3, eventually, freePorts, run, s3Credentials, s3ServerArgs } from '@trireme/programs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLab, type Lab } from './lab.ts';

const withoutLoops = '--disable-scheduler --disable-controller-manager';

describe('backups on a schedule', () => {
  let lab: Lab;
  beforeEach(() => {
    lab = createLab();
  });
  afterEach(() => lab.close());

  const metric = async (series: string): Promise<number> => {
    const lines = (await lab.type('kubectl --data-dir s1 get --raw /metrics')).split('\n');
    return Number(lines.find((line) => line.startsWith(`${series} `))?.split(' ')[1]);
  };
  const logged = (server: { errors(): string }, text: string, times = 1): Promise<true> =>
    eventually(text, async () => server.errors().split(text).length > times || undefined);

  it('are pruned, and a failure is counted and does not end the server', async () => {
    mkdirSync(lab.path('kept'));
    const foreign = 'trireme-00000000-s1-20200101T000000Z.tar.age';
    lab.write(`kept/${foreign}`, 'of a former cluster');
    const server = await lab.startServer(
      's1',
      `${withoutLoops} --backup-interval 1s --backup-keep 2 --backup-dir kept`,
    );
    await logged(server, 'saved a backup', 4);
    expect(await metric('trireme_backup_last_success_timestamp_seconds')).toBeGreaterThan(Date.now() / 1000 - 120);

    renameSync(lab.path('kept'), lab.path('moved'));
    await eventually('a file in its place', async () => {
      rmSync(lab.path('kept'), { recursive: true, force: true });
      return lab.write('kept', 'no directory');
    });
    await logged(server, 'cannot save a backup');
    await expect.poll(() => metric('trireme_backup_failures_total{step="save"}')).toBeGreaterThan(0);

    const [, first] = /saved a backup.*kept\/(\S+\.age)/.exec(server.errors()) ?? [];
    const names = readdirSync(lab.path('moved')).filter((name) => name.endsWith('.age'));
    expect(names).toContain(foreign);
    expect([first, names.includes(first ?? '')]).toEqual([expect.stringContaining('-s1-'), false]);
    expect(await lab.type(`backup verify moved/${names.find((name) => name !== foreign)} --data-dir s1`)).toContain(
      'is whole',
    );
  });

  it.runIf(canUseS3('copies of backups in S3'))(
    'are copied to S3, and restored from there with the passphrase alone',
    async () => {
      const [port] = await freePorts(1);
      mkdirSync(lab.path('s3/bucket'), { recursive: true });
      await logged(lab.start('rclone', s3ServerArgs(`127.0.0.1:${port}`, lab.path('s3'))), `:${port}`);
      lab.write('credentials', s3Credentials);
      const url = `s3:http://127.0.0.1:${port}/bucket/shop`;
      const repository = `--backup-repository ${url} --backup-credentials-file credentials`;
      const server = await lab.startServer('s1', `${withoutLoops} --backup-interval 2s ${repository}`);
      const passphrase = (await lab.type('backup passphrase --data-dir s1')).trim();
      await logged(server, 'copied a backup');
      await expect.poll(() => metric('trireme_backup_last_copy_timestamp_seconds')).toBeGreaterThan(0);
      expect(await lab.type('backup list --data-dir s1')).toMatch(
        /s1\/backups\/trireme-.*COPIED AT.*cluster, from s1/s,
      );
      await server.stop();
      expect(server.errors()).not.toMatch(new RegExp(`test-secret|${passphrase}`));
      const secrets = readFileSync(lab.path('s1/pki/cluster-secrets.json'), 'utf8');
      rmSync(lab.path('s1'), { recursive: true });

      lab.write('passphrase', 'guess');
      const restore = `backup restore latest ${repository} --passphrase-file passphrase --data-dir s2 --config s2.yaml`;
      expect(await lab.refusal(restore)).toContain('the passphrase is wrong');
      lab.write('passphrase', passphrase);
      await lab.type(restore);
      expect(readFileSync(lab.path('s2/pki/cluster-secrets.json'), 'utf8')).toBe(secrets);

      const credentials = Object.fromEntries(
        s3Credentials
          .trim()
          .split('\n')
          .map((line) => line.split('=')),
      );
      const env = { ...credentials, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: passphrase };
      expect((await run('restic', ['--no-cache', '--no-lock', 'ls', 'latest'], { env })).stdout).toContain(
        '/backup.tar.age',
      );
    },
  );
});
