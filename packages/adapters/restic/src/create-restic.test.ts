import { describe, expect, it } from 'vitest';
import { createRestic } from './create-restic.ts';
import type { Repository } from './repository.ts';
import type { ListedSnapshot } from './snapshots.ts';
import { isFileError, type ResticResult } from './spawn-restic.ts';

const labels = { host: 'shop', tags: { claim: 'default/db' } };

/** `answer` can replace the result of a command. Snapshots are saved unless its code is 1. */
function fake(answer: (args: readonly string[]) => Partial<ResticResult> | undefined, more: Partial<Repository> = {}) {
  const calls: string[] = [];
  const listed: ListedSnapshot[] = [];
  const restic = createRestic(
    { url: '/nas', password: 'secret', credentials: {}, ...more },
    {
      async run(run) {
        const args = run.args.slice(2);
        calls.push(args.join(' '));
        const outputs = new Map([
          ['version', 'restic 0.14.0 compiled with go1.19'],
          ['cat', '{"id":"abc"}'],
          ['snapshots', JSON.stringify(listed)],
          ['backup', 'processed 2 files, 1.500 KiB in 0:01\n'],
        ]);
        const result = { code: 0, stdout: outputs.get(args[0] ?? '') ?? '', stderr: '', ...answer(args) };
        const tags = args.flatMap((arg) => /^--tag=(.*)/.exec(arg)?.[1] ?? []);
        if (args[0] === 'backup' && result.code !== 1)
          listed.push({ id: `s${listed.length}`, time: new Date().toISOString(), hostname: 'shop', tags });
        return { ...result, fileError: result.stderr.split('\n').find(isFileError) };
      },
    },
  );
  return { restic, calls };
}

describe('the copy of a directory', () => {
  const vanished = 'error: lstat db/tmp: no such file or directory';
  const ofData = (result: Partial<ResticResult>) => (args: readonly string[]) =>
    args.includes('--one-file-system') ? result : undefined;

  it.each([
    ['all files were read', {}],
    ['a file has vanished', { code: 3, stderr: vanished }],
  ])('is whole if %s', async (_, result) => {
    const { restic } = fake(ofData(result));
    await restic.saveDirectory('/data/db', labels);
    expect(await restic.snapshots()).toEqual([{ ...labels, id: 's0', takenAtMs: expect.any(Number), sizeBytes: 1536 }]);
  });

  it.each([
    ['a file is unreadable', ofData({ code: 3, stderr: `error: read db/rows: input/output error\n${vanished}` })],
    ['restic gives no known reason', ofData({ code: 3, stderr: 'Warning' })],
    ['nothing follows the snapshot', (args: readonly string[]) => (args.includes('--stdin') ? { code: 1 } : undefined)],
  ])('is incomplete if %s', async (_, answer) => {
    const { restic } = fake(answer);
    await expect(restic.saveDirectory('/data/db', labels)).rejects.toThrow('copy to /nas');
    expect(await restic.snapshots()).toEqual([]);
    expect(await restic.snapshots('shop', { withIncomplete: true })).toMatchObject([{ isIncomplete: true }]);
  });

  it('is forgotten with its own receipt', async () => {
    const { restic, calls } = fake(() => undefined);
    for (const _ of [1, 2]) await restic.saveDirectory('/data/db', labels);
    await restic.forget('shop', ['s0']);
    expect(calls.at(-1)).toBe('forget --prune s0 s1');
  });
});

it('removes dead locks when it meets one, and tries once more', async () => {
  const locked = { code: 1, stderr: 'repository is already locked exclusively by PID 5 on m2' };
  const { restic, calls } = fake(([command]) => (command === 'backup' ? locked : undefined));
  await expect(restic.saveFile('/file', labels, 1)).rejects.toThrow('locked exclusively by PID 5 on m2');
  expect(calls.map((call) => call.split(' ')[0])).toEqual(['version', 'backup', 'list', 'unlock', 'backup']);
  expect(calls).toContain('unlock');
});

it.each([
  ['0.14.0', false],
  ['0.15.1', true],
  ['1.0.0', true],
])('with restic %s, restores holes: %s', async (version, isSparse) => {
  const { restic, calls } = fake(([command]) => (command === 'version' ? { stdout: `restic ${version}` } : undefined));
  await restic.restoreDirectory('s0', '/data');
  expect(calls.at(-1)?.includes('--sparse')).toBe(isSparse);
});

it.each([
  ['no-restic', fake(() => ({ stdout: 'restic 0.12.1 compiled' }))],
  ['other-repository', fake(() => undefined, { id: 'other' })],
  ['read-only', fake(() => undefined, { readOnly: 'it is a test' })],
])('writes nothing after %s', async (code, { restic, calls }) => {
  await expect(restic.saveDirectory('/data/db', labels)).rejects.toMatchObject({ code });
  expect(calls.join()).not.toContain('backup');
});

it('hides the credentials that the storage quotes, but not its region', async () => {
  const credentials = { AWS_SECRET_ACCESS_KEY: 'hunter22', AWS_DEFAULT_REGION: 'eu-west-1' };
  const { restic } = fake(() => ({ code: 1, stderr: 'bad key hunter22 for eu-west-1' }), { credentials });
  await expect(restic.snapshots()).rejects.toThrow('bad key *** for eu-west-1');
});
