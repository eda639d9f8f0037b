import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitLimit } from '@trireme/programs';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { clusterName, mustKubectl, trireme } from './run.ts';

describe.skipIf(process.env.E2E_SKIP)('images from local archives', () => {
  const directory = mkdtempSync(join(tmpdir(), 'e2e-load-'));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it('run on every node, from both kinds of archives, until they are removed', async () => {
    const [oci, docker] = archivesIn(directory, 'registry.example:5000/team/loaded:1', 'loaded:2');
    const done = await trireme(['load', oci, docker, '--name', clusterName]);
    expect([done.code, done.stdout.trim().split('\n')]).toEqual([
      0,
      ['registry.example:5000/team/loaded:1', 'docker.io/library/loaded:2'],
    ]);
    const pods = ['registry.example:5000/team/loaded:1', 'loaded:2'].flatMap((image, i) =>
      ['node-1', 'node-2'].map((nodeName) => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: `loaded-${i}-${nodeName}`, labels: { test: 'loaded' } },
        spec: {
          nodeName,
          terminationGracePeriodSeconds: 0,
          containers: [{ name: 'c', image, imagePullPolicy: 'Never' }],
        },
      })),
    );
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: pods });
    await mustKubectl(['create', '-f', '-'], { input: list });
    await mustKubectl(['wait', '--for=condition=Ready', 'pod', '-l', 'test=loaded', waitLimit]);
    const images = (...args: readonly string[]) => trireme(['images', ...args, '--name', clusterName]);
    const listed = async () =>
      (await images('list')).stdout.match(/^\S*loaded:\d +node-\d/gm)?.map((row) => row.replace(/ +/, ' '));
    expect(await images('remove', 'loaded:2')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('default/loaded-1-node-1'),
    });
    expect(await listed()).toHaveLength(4);
    await mustKubectl(['delete', 'pod', '-l', 'test=loaded']);
    expect(await images('remove', 'loaded:2', 'registry.example:5000/team/loaded:1', '--node', 'node-1')).toMatchObject(
      { code: 0 },
    );
    expect(await images('remove', 'loaded:2')).toMatchObject({
      code: 0,
      stdout: 'removed docker.io/library/loaded:2 from node-2\n',
    });
    expect(await listed()).toEqual(['registry.example:5000/team/loaded:1 node-2']);
  });

  it("run from a mirror on the machine's loopback, with the cluster's password", async () => {
    const layout = mkdtempSync(join(directory, 'mirror-'));
    archivesIn(layout, 'unused:1', 'unused:2');
    const host = `localhost:${await serveLayout(join(layout, 'image'), 'ann:secret')}`;
    const input = `mirrors: {mirrored.example: {endpoint: ["${host}"]}}
configs: {"${host}": {auth: {username: ann, password: secret}}}`;
    const set = await trireme(['registries', 'set', '-', '--name', clusterName], { input });
    expect(set).toMatchObject({ code: 0, stdout: expect.stringMatching(/node-1 +applied\nnode-2 +applied/) });
    await mustKubectl(['run', 'mirrored', '--image=mirrored.example/app:1']);
    await mustKubectl(['wait', '--for=condition=Ready', 'pod/mirrored', waitLimit]);
    await mustKubectl(['delete', 'pod/mirrored', '--grace-period=1']);
    expect(await trireme(['registries', 'remove', '--name', clusterName])).toMatchObject({ code: 0 });
  });
});

/** Serves the only image of an OCI layout as a registry, under any name. Returns the port. */
async function serveLayout(layout: string, login: string): Promise<number> {
  const [manifest] = JSON.parse(readFileSync(join(layout, 'index.json'), 'utf8')).manifests;
  const server = createServer(({ url = '', headers }, response) => {
    if (headers.authorization !== `Basic ${btoa(login)}`)
      return void response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
    const digest = /sha256:\w+/.exec(url)?.[0] ?? manifest.digest;
    const blob = readFileSync(join(layout, 'blobs', digest.replace(':', '/')));
    const described = {
      'content-type': manifest.mediaType,
      'content-length': blob.length,
      'docker-content-digest': digest,
    };
    response.writeHead(200, described).end(blob);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** One busybox image as two archives: an OCI layout, and the output of `docker save | gzip`. */
function archivesIn(directory: string, ociName: string, dockerName: string): readonly [oci: string, docker: string] {
  const image = join(directory, 'image');
  mkdirSync(join(image, 'blobs/sha256'), { recursive: true });
  const add = (content: Buffer) => {
    const digest = createHash('sha256').update(content).digest('hex');
    writeFileSync(join(image, 'blobs/sha256', digest), content);
    return { digest: `sha256:${digest}`, size: content.length, path: `blobs/sha256/${digest}` };
  };
  const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
  const type = (name: string): string => `application/vnd.oci.image.${name}`;

  mkdirSync(join(directory, 'files/bin'), { recursive: true });
  const busybox = execFileSync('sh', ['-c', 'command -v busybox'], { encoding: 'utf8' }).trim();
  copyFileSync(busybox, join(directory, 'files/bin/busybox'));
  execFileSync('tar', ['-cf', join(directory, 'layer.tar'), '-C', join(directory, 'files'), 'bin']);
  const layer = add(readFileSync(join(directory, 'layer.tar')));
  const platform = { architecture: process.arch === 'x64' ? 'amd64' : process.arch, os: 'linux' };
  const run = { Cmd: ['/bin/busybox', 'sleep', '3600'] };
  const config = add(json({ ...platform, config: run, rootfs: { type: 'layers', diff_ids: [layer.digest] } }));
  const described = ({ digest, size }: typeof layer, name: string) => ({ mediaType: type(name), digest, size });
  const content = { config: described(config, 'config.v1+json'), layers: [described(layer, 'layer.v1.tar')] };
  const manifest = add(json({ schemaVersion: 2, mediaType: type('manifest.v1+json'), ...content }));

  const annotations = { 'io.containerd.image.name': ociName };
  const index = {
    schemaVersion: 2,
    manifests: [{ ...described(manifest, 'manifest.v1+json'), platform, annotations }],
  };
  writeFileSync(join(image, 'oci-layout'), json({ imageLayoutVersion: '1.0.0' }));
  writeFileSync(join(image, 'index.json'), json(index));
  writeFileSync(
    join(image, 'manifest.json'),
    json([{ Config: config.path, RepoTags: [dockerName], Layers: [layer.path] }]),
  );
  const [oci, docker] = [join(directory, 'oci.tar'), join(directory, 'docker.tar.gz')];
  execFileSync('tar', ['-cf', oci, '-C', image, 'oci-layout', 'index.json', 'blobs']);
  execFileSync('tar', ['-czf', docker, '-C', image, 'manifest.json', 'blobs']);
  return [oci, docker];
}
