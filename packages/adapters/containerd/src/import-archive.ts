import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { CodedError } from '@trireme/base';
import { syncImages } from './durable-images.ts';
import type { NodePaths } from './node-paths.ts';

const pollMs = 50;
const limitMs = 10_000;

/** Imports an archive into a node's containerd, and waits until its CRI service lists the images under these names. */
export async function importArchive(paths: NodePaths, archive: Readable, names: readonly string[]): Promise<void> {
  // The layers must be unpacked for the node's own snapshotter, or its containers cannot be created.
  const [, snapshotter = 'overlayfs'] =
    /^snapshotter = "(\w+)"/m.exec(await readFile(paths.containerdConfig, 'utf8').catch(() => '')) ?? [];
  await runCtr(paths, 'load images', ['images', 'import', '--snapshotter', snapshotter, '-'], archive);
  await syncImages(paths);
  const deadlineMs = performance.now() + limitMs;
  for (;;) {
    const known = await runCtr(paths, 'load images', [
      'images',
      'list',
      '--quiet',
      'labels."io.cri-containerd.image"==managed',
    ]);
    const missing = names.filter((name) => !known.split('\n').includes(name));
    if (missing.length === 0) return;
    if (performance.now() > deadlineMs)
      throw new CodedError(
        'import-failed',
        `load images on ${paths.node}: ${missing.join(', ')} did not appear in containerd`,
      );
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/** `action` begins the message of an error. */
export async function runCtr(
  paths: NodePaths,
  action: string,
  args: readonly string[],
  input?: Readable,
): Promise<string> {
  const child = spawn('ctr', ['--address', paths.socket, '--namespace', 'k8s.io', ...args]);
  const [output, said] = [child.stdout, child.stderr].map((stream) => stream.setEncoding('utf8').toArray());
  const end = once(child, 'close');
  // If `ctr` ends early, its own message is better than the broken pipe here.
  const fed = input ? pipeline(input, child.stdin).catch((error: unknown) => error) : undefined;
  const [code] = (await end) as [number | null];
  const text = ((await said) ?? []).join('').trim();
  if (code !== 0)
    throw new CodedError('import-failed', `${action} on ${paths.node}: ${text || `ctr ended with ${code}`}`);
  const broken = await fed;
  if (broken instanceof Error) throw broken;
  return ((await output) ?? []).join('');
}
