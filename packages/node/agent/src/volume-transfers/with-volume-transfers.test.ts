import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { duplexPair } from 'node:stream';
import { byteStreamOf, mustRun } from '@trireme/adapter-system';
import { emptyBytes, fromUtf8 } from '@trireme/base';
import { hasPrograms } from '@trireme/programs';
import { createVirtualTime } from '@trireme/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createVolumeCopies } from '../volume-backups/volume-copies.ts';
import { withVolumeTransfers } from './with-volume-transfers.ts';

function createNode(mounts: readonly string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), 'volume transfers-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const time = createVirtualTime();
  const series = createVolumeCopies(
    time,
    { root: directory, volumesDirectory: directory },
    new AbortController().signal,
  );
  const handler = withVolumeTransfers(
    time,
    {
      directory,
      series,
      podsDirectory: '/pods',
      files: { mountsBelow: async () => mounts },
      keeper: { requireIntact: async () => {}, expectRestored: async () => {} },
      replication: { volumes: () => ({ use: (name, work) => work(join(directory, name)), copies: () => new Map() }) },
    },
    async () => ({ status: 404, headers: {}, body: emptyBytes }),
  );
  const ask = (path: string, method = 'POST', commonName = 'kube-apiserver-kubelet-client') =>
    handler(
      { method, path: `/volumeTransfer/${path}`, headers: {} },
      { address: '', certificate: { commonName, organizations: [], fingerprint: '' } },
    );
  const state = async (name: string) => JSON.parse(fromUtf8((await ask(`state?volume=${name}`)).body as Uint8Array));
  return {
    directory,
    time,
    state,
    ask,
    sh: (script: string) => mustRun('sh', ['-ec', `cd "$0"; ${script}`, directory]),
    /** From a replicated volume to a directory. Resolves to the states of both ends. */
    async copy(pass: string) {
      const [near, far] = duplexPair();
      (await ask(`receive?volume=new&pass=${pass}`)).onUpgrade?.(byteStreamOf(near));
      (await ask(`send?volume=old&replicated=true&pass=${pass}`)).onUpgrade?.(byteStreamOf(far));
      const states = () => Promise.all([state('old'), state('new')]);
      await expect.poll(states, { interval: 10 }).not.toContainEqual({ type: 'running' });
      return states();
    },
  };
}

describe.skipIf(process.getuid?.() !== 0 || !hasPrograms('tests of transfers', 'rsync'))('a transfer', () => {
  it('keeps all of each file, and finds changes that leave size and time alone', async () => {
    const { sh, copy, ask, directory } = createNode();
    await sh(`mkdir -m 2750 old; cd old; chown 70:71 .; echo one > same; chown 999:998 same; chmod 4711 same
      echo x > "$(printf -- '-odd\\n\\377 *')"; ln -s /etc/passwd link; mkfifo pipe; truncate -s 8M sparse; touch gone
      echo a > a; ln a b; ln a c`);
    expect(await copy('live')).toEqual([{ type: 'done' }, { type: 'done' }]);
    await sh('cd old; touch -r same gone; echo two > same; touch -r gone same; rm gone c; cp -p a c');
    expect((await copy('last')).map(({ inodes }) => inodes)).toEqual([8, 7]);
    expect(await sh('cat new.moving/same')).toBe('two\n');
    expect((await copy('relink')).map(({ inodes }) => inodes)).toEqual([8, 8]);
    expect(existsSync(join(directory, 'new'))).toBe(false);
    await ask('commit?volume=new');
    const list = (name: string) => sh(`cd ${name}; find . -printf '%p %y %m %U:%G %n %l %b %T@\\n' | sort | cat -v`);
    expect(await list('new')).toBe(await list('old'));
    expect((await ask('receive?volume=new')).status).toBe(422);
  });

  it.each([undefined, '', 'second'])('hands on the generation %j of the backups', async (generation) => {
    const { sh, ask } = createNode();
    await sh('mkdir new.moving');
    await ask(`commit?volume=new${generation === undefined ? '' : `&generation=${generation}`}`);
    expect(JSON.parse(fromUtf8((await ask('measure?volume=new')).body as Uint8Array)).generation).toBe(generation);
  });
});

it.each([
  ['a user who may only read nodes/proxy', ['send?volume=old', 'GET'], 404],
  ['another node', ['send?volume=old', 'POST', 'system:node:b'], 404],
  ['a path for a name', ['discard?volume=../old'], 422],
  ['the last pass while a pod has the volume', ['send?volume=old&pass=last'], 503],
])('refuses %s', async (_, [path = '', method, name], status) => {
  const { ask } = createNode(['/pods/1/volumes/kubernetes.io~local-volume/old']);
  expect((await ask(path, method, name)).status).toBe(status);
});

it('gives up a transfer whose command does not connect', async () => {
  const { ask, time, state } = createNode();
  await ask('send?volume=old');
  await time.advance(10_000);
  await expect.poll(() => state('old')).toEqual({ type: 'failed', message: 'the command did not connect' });
});

it('does not send a replicated volume whose restore has not ended', async () => {
  const { sh, ask } = createNode();
  await sh('mkdir old; touch old/.trireme-restoring');
  expect((await ask('send?volume=old&replicated=true')).status).toBe(422);
});
