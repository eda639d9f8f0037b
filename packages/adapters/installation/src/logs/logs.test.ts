import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fromUtf8 } from '@trireme/base';
import { readBody } from '@trireme/ports';
import { afterAll, expect, it, vi } from 'vitest';
import { answerLogRequest } from './log-request.ts';
import { unitOf } from './log-source.ts';
import { openLog } from './open-log.ts';

const directory = mkdtempSync(join(tmpdir(), 'trireme-logs-'));
afterAll(() => rmSync(directory, { recursive: true }));

function logFile(name: string, text: string) {
  writeFileSync(join(directory, name), text);
  return { type: 'file', path: join(directory, name) } as const;
}

const sources = {
  short: logFile('short', 'a\nb\nc\n'),
  long: logFile('long', `a\n${'x'.repeat(600_000)}\nc`),
  missing: { type: 'file', path: join(directory, 'missing') },
  piped: { type: 'none', why: 'it goes to a pipe' },
  service: { type: 'journal', unit: 'a.service' },
} as const;

async function get(rest: string): Promise<readonly [number, string]> {
  const { status, body } = await answerLogRequest(
    sources,
    '/logs/',
    { path: `/logs/${rest}` },
    new AbortController().signal,
  );
  return [status, fromUtf8((await readBody(body, 1e6)) ?? new Uint8Array())];
}

it.each([
  ['short', 200, /^a\nb\nc\n$/],
  ['short?tail=2', 200, /^b\nc\n$/],
  ['short?tail=0', 200, /^$/],
  ['long?tail=2', 200, /^x{600000}\nc$/],
  ['short?tail=-1', 400, /tail must be/],
  ['../short', 400, /no such part/],
  ['constructor', 400, /no such part/],
  ['missing', 409, /does not exist yet/],
  ['piped', 409, /goes to a pipe/],
])('answers a request for %s', async (rest, status, text) => {
  expect(await get(rest)).toEqual([status, expect.stringMatching(text)]);
});

it('follows a file through both kinds of rotation, until the signal aborts', async () => {
  const source = logFile('followed', 'first line\n');
  const stop = new AbortController();
  const pieces = (await openLog(source, { tail: 5, follow: true, signal: stop.signal }))[Symbol.asyncIterator]();
  const next = async () => String((await pieces.next()).value);
  expect(await next()).toBe('first line\n');
  writeFileSync(source.path, 'cut\n');
  expect(await next()).toBe('cut\n');
  appendFileSync(source.path, 'last\n');
  renameSync(source.path, `${source.path}.1`);
  writeFileSync(source.path, 'in a new file\n');
  expect([await next(), await next()]).toEqual(['last\n', 'in a new file\n']);
  stop.abort();
  expect((await pieces.next()).done).toBe(true);
});

it('asks journalctl for the log of a service, and reports its failure', async () => {
  const standIn = (script: string) =>
    writeFileSync(join(directory, 'journalctl'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', directory);
  standIn('echo "$@"');
  expect(await get('service?tail=7&follow=true')).toEqual([
    200,
    '--unit a.service --lines 7 --output cat --no-pager --follow\n',
  ]);
  standIn('echo no journal >&2; exit 1');
  await expect(get('service')).rejects.toThrow('read the journal of a.service: no journal');
});

it.each([
  ['0::/system.slice/trireme-server.service\n', 'trireme-server.service'],
  ['4:cpu:/\n1:name=systemd:/system.slice/my.slice/k.service/main\n', 'k.service'],
  ['0::/user.slice/user-0.slice/user@0.service/app.slice/a.scope\n', undefined],
])('finds the service in %j', (cgroups, unit) => expect(unitOf(cgroups)).toBe(unit));
