import { hash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, programRoot, thisProgram } from '@trireme/adapter-supervisor';
import { writeFileAtomically } from '@trireme/adapter-system';
import { messageOf } from '@trireme/base';
import { findKubectl } from '../../installation/find-kubectl.ts';
import { quote } from '../completion/shell-text.ts';
import { apiServerCommand } from './command-options.ts';

/**
 * envtest starts `etcd` first, and waits for its /health. The store is in the API server's process, so this program only answers,
 * and then ends. It waits before it ends, because envtest takes an early end for a failure.
 */
const etcdProgram = `
const flag = process.argv.find((argument) => argument.startsWith("--listen-client-urls="));
const { hostname, port } = new URL(flag.slice(flag.indexOf("=") + 1).split(",")[0]);
setTimeout(process.exit, 60000);
require("node:http").createServer((_, answer) => {
  answer.end(JSON.stringify({ health: "true" }));
  setTimeout(process.exit, 3000);
}).listen(port, hostname.replace(/^\\[|\\]$/g, ""));
`;

/** envtest looks for optional flags in the output of `--help`. These programs have none, so they need not start Node for it. */
const answerHelp =
  '[ "$1" != --help ] || { echo "Trireme stands in for this program. See: trireme envtest --help"; exit 0; }';

/** Writes `etcd`, `kube-apiserver` and `kubectl`, which start this installation of Trireme. Returns their directory. */
export async function writeAssets(chosen: string | undefined): Promise<string> {
  const { node, args } = thisProgram();
  const cache = join(cacheDirectory(), 'envtest', hash('sha256', programRoot()).slice(0, 12));
  const directory = chosen ?? cache;
  mkdirSync(directory, { recursive: true });
  const write = (name: string, ...lines: readonly string[]): void =>
    writeFileAtomically(join(directory, name), ['#!/bin/sh', ...lines, ''].join('\n'), 0o755);
  const exec = (...words: readonly string[]): string => `exec ${words.map(quote).join(' ')} "$@"`;

  write('etcd', answerHelp, exec(node, '-e', etcdProgram, '--'));
  write(
    'kube-apiserver',
    answerHelp,
    `export TRIREME_ROOT=${quote(programRoot())} NODE_COMPILE_CACHE=${quote(join(cache, 'compiled'))}`,
    exec(node, ...args, 'envtest', apiServerCommand),
  );
  try {
    const { path } = await findKubectl();
    // The directory may be on PATH, and the script must not call itself.
    if (path !== join(directory, 'kubectl')) write('kubectl', exec(path));
  } catch (error) {
    console.error(`warning: the directory has no kubectl, which few suites need: ${messageOf(error)}`);
  }
  return directory;
}
