import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { currentRelease, installationPaths, type Release } from '@trireme/adapter-installation';
import { readVersion, thisVersion } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';
import { type EarlierStart, partIn } from './machine-parts.ts';

const entryIn = (directory: string): string => join(directory, 'dist/trireme.mjs');

/** The installed release, if it is this program. */
export function ownRelease(root = '/'): Release | undefined {
  const release = currentRelease(root);
  return release && readVersion(entryIn(release.directory)) === thisVersion() ? release : undefined;
}

/**
 * Throws 'other-release' if this program would replace another version or build, which only `upgrade` may do. A machine without data
 * belongs to no cluster, so it has nothing to upgrade. `line`: the user's arguments, for the remedy.
 */
export function refuseOtherRelease(
  machine: { readonly dataDirs: readonly string[]; readonly starts: readonly (EarlierStart | undefined)[] },
  line: string,
  root = '/',
): void {
  if (!machine.dataDirs.some(partIn)) return;
  const started = machine.starts.flatMap((start) => (start ? [resolve(start.directory, start.program)] : []));
  const entry = [...started, installationPaths(root).serviceCommand]
    .map((program) => (program.endsWith('.mjs') ? program : entryIn(dirname(program))))
    .find((each) => existsSync(each) && readVersion(each) !== thisVersion());
  if (entry === undefined) return;
  const version = readVersion(entry);
  const script = join(dirname(dirname(entry)), 'trireme');
  const remedies = [
    `To move the cluster to this program, run${version ? '' : ' on each machine, and then repeat this command'}: ./trireme upgrade`,
    ...(version ? [`To keep the release, run: ${existsSync(script) ? script : `node ${entry}`} ${line}`] : []),
  ];
  throw new CodedError(
    'other-release',
    `change this machine: it runs Trireme ${version ?? '0.1 or 0.2'}, and this program is ${thisVersion()}. Only upgrade changes the release.\n${remedies.join('\n')}`,
  );
}
