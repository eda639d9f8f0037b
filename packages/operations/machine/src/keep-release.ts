import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { currentRelease, installationPaths, type Release, type ServicePart } from '@trireme/adapter-installation';
import { entryIn, isRunning, readProcessTable, readVersion, thisVersion } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';
import { type EarlierStart, partIn, processTables } from './machine-parts.ts';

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
  { line, allowsOtherRelease }: { readonly line: string; readonly allowsOtherRelease?: boolean | undefined },
  root = '/',
): void {
  if (allowsOtherRelease || !machine.dataDirs.some(partIn)) return;
  const started = machine.starts.flatMap((start) => (start ? [resolve(start.directory, start.program)] : []));
  const { releases, serviceCommand } = installationPaths(root);
  // An agent that an upgrade has left out names its former release. It may follow its server.
  const entry = [
    ...started.filter((program) => !program.startsWith(`${releases}/`) || program.endsWith('.mjs')),
    serviceCommand,
  ]
    .map((program) => (program.endsWith('.mjs') ? program : entryIn(dirname(program))))
    .find((each) => existsSync(each) && readVersion(each) !== thisVersion());
  if (entry !== undefined) refuseProgram(entry, line);
  refuseOtherData(machine.dataDirs, root);
}

function refuseProgram(entry: string, line: string): never {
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

/** The program may be gone or overwritten, so the data says which version has used it last. */
function refuseOtherData(dataDirs: readonly string[], root: string): void {
  const lastRun = (part: ServicePart) =>
    dataDirs
      .flatMap((dataDir) => (partIn(dataDir) === part ? processTables(part, dataDir) : []))
      .flatMap((file) => readProcessTable(file)?.supervisor ?? [])
      .toSorted((a, b) => b.startedAtMs - a.startedAtMs)[0];
  const last = lastRun('server') ?? lastRun('agent');
  // Nothing overwrites an installed release, so that is the machine's even before it has started.
  if (!last || last.version === thisVersion() || ownRelease(root)) return;
  const remedy = isRunning(last)
    ? 'To move the cluster to this program, run: ./trireme upgrade --allow-no-rollback'
    : 'Set the machine up with that release, and then run ./trireme upgrade. If the rest of the cluster runs this program, or that release is gone, add --allow-other-release: nothing is then checked or saved';
  throw new CodedError(
    'other-release',
    `change this machine: its data was last used by Trireme ${last.version ?? '0.3 or older'}, and this program is ${thisVersion()}. Only upgrade changes the release.\n${remedy}`,
  );
}
