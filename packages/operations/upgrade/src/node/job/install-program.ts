import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { installedReleases, installRelease, type Release, removeOldReleases } from '@trireme/adapter-installation';
import { entryIn, readVersion } from '@trireme/adapter-supervisor';
import { namesIn } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { type Order, type PartPlace, versionText } from '@trireme/upgrade-api';
import { upgradeFiles } from '@trireme/upgrade-api/node';
import { nodeJsAt } from '../node-js.ts';
import { unpackProgram } from '../program-archive.ts';
import type { Launcher } from './launcher.ts';

const keptReleases = 3;

const versionIn = (directory: string) => readVersion(entryIn(directory));

/** The oldest installed release of that version. A later one has a Node.js that may be on trial. */
export function releaseOf(version: string, root: string): Release | undefined {
  return newestFirst(root).findLast(({ directory }) => versionIn(directory) === version);
}

/** Installs the program and the Node.js of an order, and checks that they start on this machine. */
export async function installProgram(
  launcher: Pick<Launcher<unknown>, 'root' | 'nodeJsFile'>,
  place: PartPlace,
  { version, nodeJs }: Order,
): Promise<Release> {
  const files = upgradeFiles(place.directory);
  const unpacked = join(files.directory, 'unpacked');
  try {
    const source =
      releaseOf(version, launcher.root)?.directory ??
      place.source ??
      (await unpackProgram(files.archive, unpacked)).directory;
    if (versionIn(source) !== version)
      throw new CodedError('bad-release', `install ${version}: ${source} has ${versionText(versionIn(source))}`);
    const release = nodeJs
      ? installWithNodeJs(source, launcher.root, place.nodeJsFile ?? files.nodeJs, nodeJs)
      : installRelease({ source, node: launcher.nodeJsFile() }, launcher.root);
    // The store's native code is loaded only when a member starts.
    const prebuilds = ['native', 'node_modules/classic-level'].flatMap((path) =>
      namesIn(join(release.directory, path, 'prebuilds')),
    );
    if (prebuilds.length > 0) return release;
    rmSync(release.directory, { recursive: true });
    throw new CodedError(
      'bad-release',
      `install ${version}: this copy has no code for ${process.platform} ${process.arch}. Give the npm package with --to`,
    );
  } finally {
    for (const path of [unpacked, files.archive, files.nodeJs]) rmSync(path, { recursive: true, force: true });
  }
}

/** `file` is not sent to a machine that has this version in another release. */
function installWithNodeJs(source: string, root: string, file: string, nodeVersion: string): Release {
  const present = installedReleases(root).find((each) => each.nodeVersion === nodeVersion);
  try {
    const release = installRelease(
      { source, node: present ? join(present.directory, 'node') : file, nodeVersion },
      root,
    );
    // The executable of a distribution takes its version from the machine's libraries.
    const found = nodeJsAt(join(release.directory, 'node'))?.version;
    if (found === nodeVersion) return release;
    if (!present) rmSync(release.directory, { recursive: true });
    throw new CodedError('bad-release', `on this machine it has the version ${found}`);
  } catch (error) {
    throw new CodedError(
      'bad-release',
      `install Node.js ${nodeVersion}: ${messageOf(error)}. To keep the Node.js of each machine, add --keep-nodejs`,
    );
  }
}

/** Keeps the newest releases, and those with one of the `used` files. */
export function pruneReleases(root: string, used: readonly string[]): void {
  const kept = newestFirst(root).filter(
    ({ directory }, at) => at < keptReleases || used.some((file) => file.startsWith(`${directory}/`)),
  );
  removeOldReleases(
    kept.map(({ name }) => name),
    root,
  );
}

function newestFirst(root: string): readonly Release[] {
  return installedReleases(root).toSorted((a, b) => statSync(b.directory).mtimeMs - statSync(a.directory).mtimeMs);
}
