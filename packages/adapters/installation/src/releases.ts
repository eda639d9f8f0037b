import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { linkTarget, namesIn, pathsIn, readJsonFile, syncDirectory } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { type ReleaseFiles, releaseFiles } from './release-files.ts';

/** A copy of the program that needs nothing from its source. */
export interface Release {
  /** The version and a hash of the code: '0.1.0-3fa9c2e1b7d4'. */
  readonly name: string;
  readonly directory: string;
  /** The script that starts it. */
  readonly command: string;
  /** Only if an upgrade has brought its Node.js. The name then ends with it. */
  readonly nodeVersion?: string;
}

/** Where the program is installed. `root` is '/' except in tests. */
export function installationPaths(root = '/') {
  const directory = join(root, 'opt/trireme');
  return {
    directory,
    releases: join(directory, 'releases'),
    /** A link to the release that services start. */
    current: join(directory, 'current'),
    /** The command in units. */
    serviceCommand: join(directory, 'current/trireme'),
    /** A file that says how the user called the program before it was installed. */
    firstCommand: join(directory, 'first-command'),
    /** The command on PATH. */
    userCommand: join(root, 'usr/local/bin/trireme'),
  } as const;
}

export interface ReleaseSource {
  /** A checkout with a built bundle, the directory of the npm package's program, or a release: see `programRoot`. */
  readonly source: string;
  /** The Node.js that runs the release. Default: that of this process. */
  readonly node?: string;
  /** The version of `node`. With it, the release is installed beside one of the same program on another Node.js. */
  readonly nodeVersion?: string | undefined;
}

/** The end of the name of a directory that is being written or removed. */
const unfinishedMark = '.unfinished';

const launcher = `#!/bin/sh
# Starts this release. Its processes keep using this directory when the link "current" changes.
set -eu
root=$(dirname -- "$(readlink -f -- "$0")")
TRIREME_ROOT="$root"
TRIREME_COMMAND=trireme
export TRIREME_ROOT TRIREME_COMMAND
[ -z "\${NODE_EXTRA_CA_CERTS:-}" ] || export TRIREME_EXTRA_CA_CERTS="$NODE_EXTRA_CA_CERTS"
unset NODE_EXTRA_CA_CERTS
[ -f "$root/launch.sh" ] || exec "$root/node" "$root/dist/trireme.mjs" "$@"
exec sh "$root/launch.sh" "$root/node" "$root/dist/trireme.mjs" "$@"
`;

/**
 * Copies a program into the directory of releases, and checks that the copy starts. A release appears whole or not at all, and one
 * that is there and starts is kept. Services use it after `switchRelease`.
 */
export function installRelease({ source, node = process.execPath, nodeVersion }: ReleaseSource, root = '/'): Release {
  const files = releaseFiles(source);
  const release = releaseNamed(releaseName(source, files) + (nodeVersion ? `-node${nodeVersion}` : ''), root);
  if (startProblem(release.command) === undefined) return release;
  const unfinished = release.directory + unfinishedMark;
  rmSync(unfinished, { recursive: true, force: true });
  try {
    for (const [path, from] of files) writeReleaseFile(join(unfinished, path), readFileSync(from), 0o644);
    writeReleaseFile(join(unfinished, 'trireme'), launcher, 0o755);
    installNode(node, join(unfinished, 'node'));
    const problem = startProblem(join(unfinished, 'trireme'));
    if (problem !== undefined)
      throw new CodedError(
        'bad-release',
        `install the program in ${release.directory}: the copy does not start: ${problem}`,
      );
    const directories = new Set([...files.keys()].map((path) => dirname(path)));
    for (const directory of directories) directories.add(dirname(directory));
    for (const directory of directories) syncDirectory(join(unfinished, directory));
    rmSync(release.directory, { recursive: true, force: true });
    renameSync(unfinished, release.directory);
    for (const above of ['..', '../..', '../../..']) syncDirectory(join(release.directory, above));
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
  return release;
}

/** Makes an installed release the current one, atomically. Services use it from their next start. */
export function switchRelease(name: string, root = '/'): void {
  const { current, serviceCommand, userCommand } = installationPaths(root);
  const { command } = releaseNamed(name, root);
  if (!existsSync(command)) throw new CodedError('no-release', `switch to the release ${name}: ${command} is missing`);
  replaceLink(current, join('releases', name));
  // npm refuses to install a package again if another program has taken its link.
  if (!existsSync(userCommand) || !linkTarget(userCommand).includes('node_modules/'))
    replaceLink(userCommand, serviceCommand);
}

/** Undefined on a machine that `setup` has not set up. */
export function currentRelease(root = '/'): Release | undefined {
  const target = linkTarget(installationPaths(root).current);
  return target === '' ? undefined : releaseNamed(basename(target), root);
}

/** Only whole releases: a power cut can leave a part of one. */
export function installedReleases(root = '/'): readonly Release[] {
  const names = namesIn(installationPaths(root).releases).filter((name) => !name.endsWith(unfinishedMark));
  return names.map((name) => releaseNamed(name, root));
}

/** Removes all releases but the current one and those in `kept`. */
export function removeOldReleases(kept: readonly string[], root = '/'): void {
  const { releases } = installationPaths(root);
  const used = [...kept, currentRelease(root)?.name];
  const removeUnfinished = (): void => {
    for (const path of pathsIn(releases))
      if (path.endsWith(unfinishedMark)) rmSync(path, { recursive: true, force: true });
  };
  removeUnfinished();
  for (const { name, directory } of installedReleases(root))
    if (!used.includes(name)) renameSync(directory, directory + unfinishedMark);
  removeUnfinished();
}

export function releaseNamed(name: string, root = '/'): Release {
  const directory = join(installationPaths(root).releases, name);
  const nodeVersion = /-node(\d+\.\d+\.\d+)$/.exec(name)?.[1];
  return { name, directory, command: join(directory, 'trireme'), ...(nodeVersion && { nodeVersion }) };
}

function releaseName(source: string, files: ReleaseFiles): string {
  const hash = createHash('sha256');
  for (const [path, from] of files) if (path.startsWith('dist/')) hash.update(readFileSync(from));
  const version = readJsonFile<{ readonly version?: string }>(join(source, 'package.json'))?.version ?? '0';
  return `${version}-${hash.digest('hex').slice(0, 12)}`;
}

/** The system's Node.js is linked, so that it gets the system's updates. Any other is copied, because it may go with its directory. */
function installNode(node: string, target: string): void {
  const { dev, ino } = statSync(node);
  const system = ['/usr/bin/node', '/usr/local/bin/node'].find((path) => {
    const found = lstatSync(path, { throwIfNoEntry: false });
    return found?.dev === dev && found.ino === ino;
  });
  if (!system) {
    writeReleaseFile(target, readFileSync(node), 0o755);
    // A build that loads libraries from beside its own file works only there.
    if (startProblem(target) === undefined) return;
    rmSync(target);
  }
  symlinkSync(system ?? node, target);
}

/** Writes a new file instead of copying, so that it has neither the owner nor the SELinux label of its source. */
function writeReleaseFile(file: string, content: Uint8Array | string, mode: number): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
  writeFileSync(file, content, { flush: true });
  chmodSync(file, mode);
}

/** Why a program does not start; undefined if it does. */
export function startProblem(command: string, attempts = 1000): string | undefined {
  const { error, status, stderr } = spawnSync(command, ['--version'], { encoding: 'utf8' });
  // A child that another thread forked while the file was written holds it open for a moment.
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ETXTBSY' && attempts > 1)
    return startProblem(command, attempts - 1);
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

function replaceLink(link: string, target: string): void {
  const unfinished = `${link}.${process.pid}`;
  mkdirSync(dirname(link), { recursive: true });
  // After a power cut, a process with the same id can find it.
  rmSync(unfinished, { force: true });
  symlinkSync(target, unfinished);
  renameSync(unfinished, link);
  syncDirectory(dirname(link));
}
