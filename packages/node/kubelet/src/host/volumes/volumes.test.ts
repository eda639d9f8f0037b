import { fromUtf8, utf8 } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { TokenRequest } from '@trireme/schema/types/authentication/v1';
import type { VolumeMount } from '@trireme/schema/types/core/v1';
import { createVirtualTime } from '@trireme/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { makeContainer, makePod } from '../../testing/pod-fixture.ts';
import type { VolumeFile } from '../../volumes/volume-content.ts';
import { createMemoryNodeFiles } from '../testing/memory-node-files.ts';
import { writeAtomicVolume } from './atomic-volume.ts';
import { mountsOf } from './container-mounts.ts';
import { memorySizeBytes } from './empty-dir.ts';
import { checkHostPath } from './host-path.ts';
import { createTokenSource } from './token-source.ts';

describe('writeAtomicVolume', () => {
  const oneFile = (path: string) => new Map([[path, { mode: 0o644, content: utf8('text') }]]);
  const options = { nowMs: 0, gid: undefined };

  it.each(['./a/b', 'a//b', 'a/./b/'])('writes the item %s once', async (path) => {
    const files = createMemoryNodeFiles();
    await writeAtomicVolume(files, '/v', oneFile(path), options);
    expect(files.text('/v/a/b')).toBe('text');
    expect(await writeAtomicVolume(files, '/v', oneFile(path), options)).toBe(false);
  });

  it.each(['.', './..data', 'a/../../b'])('refuses the item %s', async (path) => {
    await expect(writeAtomicVolume(createMemoryNodeFiles(), '/v', oneFile(path), options)).rejects.toThrow(
      'invalid path',
    );
  });

  it('removes nothing that a changed link names', async () => {
    const files = createMemoryNodeFiles();
    await files.writeFile('/etc/shadow', utf8('secret'));
    await files.symlink('../etc', '/v/..data');
    await writeAtomicVolume(files, '/v', oneFile('a'), options);
    expect([files.text('/etc/shadow'), files.text('/v/a')]).toEqual(['secret', 'text']);
  });

  const name = fc.constantFrom('a', 'b', 'c', 'dir/x', 'dir/y', 'other/deep/z');
  const content = fc.dictionary(name, fc.string({ maxLength: 5 }), { maxKeys: 6 });

  it('shows exactly the newest set of files', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(content, { minLength: 1, maxLength: 5 }), async (sets) => {
        const files = createMemoryNodeFiles();
        let nowMs = 0;
        for (const set of sets) {
          const wanted = new Map(
            Object.entries(set).map(([path, text]): [string, VolumeFile] => [
              path,
              { mode: 0o644, content: utf8(text) },
            ]),
          );
          nowMs += 100;
          await writeAtomicVolume(files, '/v', wanted, { nowMs, gid: undefined });
          expect(await writeAtomicVolume(files, '/v', wanted, { nowMs, gid: undefined })).toBe(false);
          for (const [path, text] of Object.entries(set)) {
            expect(fromUtf8((await files.readFile(`/v/${path}`, 100)) ?? utf8('missing'))).toBe(text);
          }
          const tops = new Set(Object.keys(set).map((path) => path.split('/')[0]));
          const visible = (await files.list('/v')).filter((entry) => !entry.startsWith('..'));
          expect(visible).toEqual([...tops].sort());
          // The set before, and nothing older, was removed.
          expect(
            (await files.list('/v')).filter((entry) => entry.startsWith('..2') || entry.startsWith('..1')),
          ).toHaveLength(1);
        }
      }),
      { numRuns: 50 },
    );
  });
});

describe('mountsOf', () => {
  const paths = { rootDirectory: '/k', logDirectory: '/l' };
  const directory = '/k/pods/uid-1/volumes/kubernetes.io~empty-dir/d';
  const resolve = async (mount: Partial<VolumeMount>) => {
    const files = createMemoryNodeFiles();
    await files.makeDirectory(`${directory}/there`);
    await files.writeFile('/etc/shadow', utf8('secret'));
    await files.symlink('/etc', `${directory}/out`);
    await files.symlink('there', `${directory}/in`);
    const app = makeContainer('app', { volumeMounts: [{ name: 'd', mountPath: '/data', ...mount }] });
    const pod = makePod({ containers: [app], volumes: [{ name: 'd', emptyDir: {} }] });
    try {
      const [found] = await mountsOf(
        files,
        paths,
        pod,
        app,
        new Map(Object.entries({ POD: 'web', EMPTY: '', UP: '..' })),
      );
      return found;
    } finally {
      expect(await files.list('/etc'), 'nothing is made outside the volume').toEqual(['shadow']);
    }
  };
  const rows = [
    ['the volume', {}, directory],
    ['a part of it', { subPath: 'there' }, `${directory}/there`],
    ['a part that is made', { subPath: 'new/one' }, `${directory}/new/one`],
    ['a part by a variable', { subPathExpr: '$(POD)' }, `${directory}/web`],
    ['a link inside', { subPath: 'in' }, `${directory}/there`],
  ] as const;
  for (const [name, mount, hostPath] of rows) {
    it(`mounts ${name}`, async () => expect((await resolve(mount))?.hostPath).toBe(hostPath));
  }
  it.each([
    ['$(EMPTY)', 'missing value for EMPTY'],
    ['a/$(TENANT)/$(EMPTY)', 'missing value for EMPTY, TENANT'],
    ['there/$(UP)', "unable to provision SubPath `there/$(UP)`: must not contain '..'"],
    ['/$(POD)', 'error SubPath `/$(POD)` must not be an absolute path'],
  ])('refuses the expression %s, also for an image', async (subPathExpr, message) => {
    await expect(resolve({ subPathExpr })).rejects.toThrow(message);
    const app = makeContainer('app', { volumeMounts: [{ name: 'd', mountPath: '/data', subPathExpr }] });
    const pod = makePod({ containers: [app], volumes: [{ name: 'd', image: { reference: 'data' } }] });
    const variables = new Map(Object.entries({ POD: 'web', UP: '..' }));
    await expect(mountsOf(createMemoryNodeFiles(), paths, pod, app, variables)).rejects.toThrow(message);
  });
  for (const subPath of ['out', 'out/shadow', 'out/new']) {
    it(`refuses ${subPath}`, async () => {
      await expect(resolve({ subPath })).rejects.toThrow(
        'failed to prepare subPath for volumeMount "d" of container "app"',
      );
    });
  }
});

it.each<[string, boolean | undefined, Partial<VolumeMount>, string, boolean]>([
  ['the volume of a claim', undefined, {}, '/disk', false],
  ['a part of it', undefined, { subPath: 'db/main' }, '/disk/db/main', false],
  ['it read-only for the mount', undefined, { readOnly: true }, '/disk', true],
  ['it read-only for the pod', true, { readOnly: false }, '/disk', true],
])('mounts %s', async (_, readOnly, mount, hostPath, readonly) => {
  const files = createMemoryNodeFiles();
  await files.makeDirectory('/disk');
  await files.symlink('/disk', '/k/pods/uid-1/claim-links/d');
  const app = makeContainer('app', { volumeMounts: [{ name: 'd', mountPath: '/data', ...mount }] });
  const pod = makePod({
    containers: [app],
    volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'c', readOnly } }],
  });
  const paths = { rootDirectory: '/k', logDirectory: '/l' };
  expect(await mountsOf(files, paths, pod, app, new Map())).toMatchObject([{ hostPath, readonly }]);
});

describe('mountsOf with subPaths of volumes that the kubelet writes', () => {
  const paths = { rootDirectory: '/k', logDirectory: '/l' };
  const volume = '/k/pods/uid-1/volumes/kubernetes.io~configmap/conf';
  const app = makeContainer('app', {
    volumeMounts: [{ name: 'conf', mountPath: '/etc/extra.conf', subPath: 'extra.conf' }],
  });
  const pod = makePod({ containers: [app], volumes: [{ name: 'conf', configMap: { name: 'c', optional: true } }] });
  const write = (files: ReturnType<typeof createMemoryNodeFiles>, keys: readonly string[], nowMs: number) => {
    const content = new Map(keys.map((key): [string, VolumeFile] => [key, { mode: 0o644, content: utf8(key) }]));
    return writeAtomicVolume(files, volume, content, { nowMs, gid: undefined });
  };

  it('mounts read-only, whatever the pod says', async () => {
    const writing = makeContainer('app', { volumeMounts: [{ name: 'conf', mountPath: '/conf', readOnly: false }] });
    expect(await mountsOf(createMemoryNodeFiles(), paths, pod, writing, new Map())).toMatchObject([{ readonly: true }]);
  });

  it('mounts an empty directory for a missing key, and the file when it exists', async () => {
    const files = createMemoryNodeFiles();
    await write(files, ['other'], 0);
    const mounted = async () => (await mountsOf(files, paths, pod, app, new Map()))[0]?.hostPath ?? '';
    const missing = await mounted();
    expect([(await files.stat(missing))?.type, await files.list(missing)]).toEqual(['directory', []]);
    expect(missing.startsWith(volume)).toBe(false);
    await write(files, ['extra.conf'], 1000);
    expect(files.text(await mounted())).toBe('extra.conf');
  });
});

it('limits a volume in memory to the memory limit of its pod', () => {
  const limited = makeContainer('app', { resources: { limits: { memory: '64Ki' } } });
  const size = (sizeLimit: string | undefined, containers = [limited]) =>
    memorySizeBytes({ medium: 'Memory', sizeLimit }, makePod({ containers }));
  expect([size(undefined), size('16Ki'), size('1Mi')]).toEqual([65_536, 16_384, 65_536]);
  const free = [limited, makeContainer('other')];
  expect([size(undefined, free), size('1Mi', free)]).toEqual([undefined, 1 << 20]);
});

describe('checkHostPath', () => {
  it('checks the type of a path', async () => {
    const files = createMemoryNodeFiles();
    await files.makeDirectory('/dir');
    await files.writeFile('/file', utf8(''));
    const check = (path: string, type: 'Directory' | 'File' | 'DirectoryOrCreate' | '' | 'Socket') =>
      checkHostPath(files, { path, type });
    expect(await check('/dir', 'Directory')).toBeUndefined();
    expect(await check('/nothing', '')).toBeUndefined();
    expect(await check('/file', 'Directory')).toBe('hostPath type check failed: /file is not a directory');
    expect(await check('/nothing', 'File')).toBe('hostPath type check failed: /nothing is not a file');
    expect(await check('/file', 'Socket')).toBe('hostPath type check failed: /file is not a socket file');
    expect(await check('/made', 'DirectoryOrCreate')).toBeUndefined();
    expect((await files.stat('/made'))?.type).toBe('directory');
  });
});

describe('createTokenSource', () => {
  it('renews a token after 80 % of its lifetime', async () => {
    const time = createVirtualTime();
    const asked: TokenRequest['spec'][] = [];
    const createSubresource = async (_target: unknown, _name: string, body: TokenRequest) => {
      asked.push(body.spec);
      const expirationTimestamp = new Date(time.now() + 3_600_000).toISOString();
      return { ...body, status: { token: `token-${asked.length}`, expirationTimestamp } };
    };
    const client = { resource: () => ({ createSubresource }) } as unknown as ApiClient;
    const tokens = createTokenSource(client, time);
    const projection = { path: 'token', expirationSeconds: 3600, audience: 'vault' };
    expect((await tokens.token(makePod(), projection)).token).toBe('token-1');
    await time.advance(0.79 * 3_600_000);
    expect((await tokens.token(makePod(), projection)).token).toBe('token-1');
    await time.advance(0.02 * 3_600_000);
    expect((await tokens.token(makePod(), projection)).token).toBe('token-2');
    expect(asked[0]).toEqual({
      audiences: ['vault'],
      expirationSeconds: 3600,
      boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name: 'web', uid: 'uid-1' },
    });
    tokens.forget('uid-1');
    expect((await tokens.token(makePod(), projection)).token).toBe('token-3');
  });
});
