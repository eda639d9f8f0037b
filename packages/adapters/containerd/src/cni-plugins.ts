import { copyFile, mkdir, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { getOwn, setOwn } from '@trireme/base';
import type { NodePaths } from './node-paths.ts';
import { changeNodeRecord, readNodeRecord } from './node-record.ts';

/** The plugins that the built-in network and most others expect on a node. */
const basicPlugins = ['bandwidth', 'bridge', 'host-local', 'loopback', 'portmap'];

/**
 * Copies the machine's basic CNI plugins to `directory`, and keeps these copies current. It never replaces another program's file.
 * They are not links, because installers in pods cannot follow those.
 */
export async function copyCniPlugins(paths: NodePaths, source: string, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  const cniPlugins = { ...readNodeRecord(paths).cniPlugins };
  for (const name of basicPlugins) {
    const [from, to] = [join(source, name), join(directory, name)];
    const stamp = await stampOf(to);
    if ((await stampOf(from)) === undefined) continue;
    if (
      stamp !== undefined &&
      (stamp !== getOwn(cniPlugins, name) || (await readFile(from)).equals(await readFile(to)))
    )
      continue;
    await copyFile(from, `${to}.new`);
    await using copy = await open(`${to}.new`);
    await copy.sync();
    await rename(`${to}.new`, to);
    setOwn(cniPlugins, name, (await stampOf(to)) ?? '');
  }
  changeNodeRecord(paths, { cniPlugins });
}

/** Removes the node's copies that no other program has replaced. */
export async function removeCniPlugins(paths: NodePaths, directory: string): Promise<void> {
  for (const [name, stamp] of Object.entries(readNodeRecord(paths).cniPlugins ?? {}))
    if ((await stampOf(join(directory, name))) === stamp) await rm(join(directory, name));
}

async function stampOf(file: string): Promise<string | undefined> {
  const info = await stat(file, { bigint: true }).catch(() => undefined);
  return info && `${info.ino}:${info.size}:${info.mtimeNs}`;
}
