import { chmodSync, existsSync, lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { programRoot } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';

const commands = ['why', 'blame', 'what-if'];
const mark = '# Written by "trireme kubectl-plugins".';

export function runKubectlPlugins({ dir, remove }: { readonly dir?: string; readonly remove?: boolean }): void {
  const directory = resolve(dir ?? join(homedir(), '.local', 'bin'));
  // kubectl takes a dash in the name of a file for a subcommand.
  const plugins = commands.map((command) => ({
    command,
    file: join(directory, `kubectl-${command.replace('-', '_')}`),
  }));
  const foreign = plugins.find(({ file }) => lstatSync(file, { throwIfNoEntry: false }) && !isOurs(file));
  if (foreign) {
    throw new CodedError(
      'file-exists',
      `${remove ? 'remove' : 'write'} ${foreign.file}: it belongs to another program. Move it away, or choose another directory with --dir`,
    );
  }
  if (!remove) mkdirSync(directory, { recursive: true });
  for (const { command, file } of plugins) {
    if (remove) rmSync(file, { force: true });
    else {
      writeFileSync(file, scriptOf(command));
      chmodSync(file, 0o755);
    }
  }
  console.log(
    `${remove ? 'Removed from' : 'Installed in'} ${directory}: ${commands.map((each) => `kubectl ${each}`).join(', ')}`,
  );
  const isOnPath = (process.env.PATH ?? '').split(delimiter).some((each) => resolve(each) === directory);
  if (!remove && !isOnPath)
    console.log(`kubectl finds them only on PATH. Add: export PATH=${quoted(directory)}:"$PATH"`);
}

const isOurs = (file: string): boolean => existsSync(file) && readFileSync(file, 'utf8').includes(mark);
const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

function scriptOf(command: string): string {
  return [
    '#!/bin/sh',
    mark,
    "# A plugin works on kubectl's cluster, even if this machine has one of its own.",
    '[ -n "$KUBECONFIG" ] || export KUBECONFIG="$HOME/.kube/config"',
    `exec ${launcher().map(quoted).join(' ')} ${command} "$@"`,
    '',
  ].join('\n');
}

/** The words that start this program. A command on PATH stays valid after an upgrade, which removes the directory of a release. */
function launcher(): readonly string[] {
  if (process.env.TRIREME_COMMAND === 'trireme') return ['trireme'];
  const script = join(programRoot(), 'trireme');
  return existsSync(script) ? [script] : [process.execPath, process.argv[1] ?? ''];
}
