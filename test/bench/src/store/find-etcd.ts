import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { buildGoProgram, builtPathOf, type GoProgram } from '../run/go-program.ts';

const run = promisify(execFile);

/** The release to compare with. */
export const wantedEtcd = '3.7.3';
const etcdModule = 'go.etcd.io/etcd/server/v3';
const etcd: GoProgram = { name: 'etcd', module: etcdModule, version: wantedEtcd, mainPackage: etcdModule };

export interface FoundEtcd {
  readonly path: string;
  readonly version: string;
  readonly origin: string;
}

/** Finds etcd: the named one, else the wanted release built with Go, else an installed one. Undefined if there is none. */
export async function findEtcd(
  named: string | undefined,
  say: (line: string) => void,
  options: { readonly mayBuild: boolean } = { mayBuild: true },
): Promise<FoundEtcd | undefined> {
  if (named !== undefined) {
    const version = await versionOf(named);
    if (version === undefined) throw new Error(`--etcd ${named}: "${named} --version" does not answer as etcd does`);
    return { path: named, version, origin: 'named by --etcd' };
  }
  const cached = builtPathOf(etcd);
  const built = existsSync(cached) || (options.mayBuild && (await buildGoProgram(etcd, say)));
  const places = [
    ...(built ? [[cached, `built from ${etcdModule} v${wantedEtcd}`] as const] : []),
    ['etcd', 'found on PATH'] as const,
    // Debian's package etcd-server installs it here, which may not be on PATH.
    ['/usr/bin/etcd', "Debian's etcd-server"] as const,
  ];
  for (const [path, origin] of places) {
    const version = await versionOf(path);
    if (version !== undefined) return { path, version, origin };
  }
  return undefined;
}

async function versionOf(path: string): Promise<string | undefined> {
  try {
    const { stdout } = await run(path, ['--version'], { timeout: 20_000 });
    return /etcd Version: (\S+)/i.exec(stdout)?.[1];
  } catch {
    return undefined;
  }
}
