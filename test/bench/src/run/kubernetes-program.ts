import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import { buildGoProgram, builtPathOf, type GoProgram } from './go-program.ts';

/** The release to compare with. */
export const wantedKubernetes = kubernetesVersion.slice(1);

export interface KubernetesProgram {
  readonly path: string;
  /** 'kube-apiserver 1.37.3' */
  readonly title: string;
}

/**
 * Finds a program of Kubernetes, such as kube-scheduler, in the directory of `--peer`. Without that option it builds the
 * program once, and returns undefined if that fails. `--peer none` asks for no peer.
 */
export async function findKubernetesProgram(
  name: string,
  peerDirectory: string | undefined,
  say: (line: string) => void,
): Promise<KubernetesProgram | undefined> {
  if (peerDirectory === 'none') return undefined;
  const program = goProgramOf(name);
  const path = peerDirectory === undefined ? builtPathOf(program) : resolve(peerDirectory, name);
  if (!existsSync(path)) {
    if (peerDirectory !== undefined) throw new Error(`--peer ${peerDirectory}: ${path} is missing`);
    if (!(await buildGoProgram(program, say))) return undefined;
  }
  const { stdout } = await promisify(execFile)(path, ['--version']);
  return { path, title: `${name} ${/\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? 'unknown'}` };
}

function goProgramOf(name: string): GoProgram {
  const [major, minor, patch] = wantedKubernetes.split('.');
  const stamps = [`gitVersion=v${wantedKubernetes}`, `gitMajor=${major}`, `gitMinor=${minor}`];
  return {
    name,
    module: 'k8s.io/kubernetes',
    version: wantedKubernetes,
    mainPackage: `k8s.io/kubernetes/cmd/${name}`,
    linkerFlags: stamps.map((stamp) => `-X k8s.io/component-base/version.${stamp}`).join(' '),
    // The module points to its libraries by directories that it does not contain. They are published with major version 0.
    replacements: (goMod) =>
      [...goMod.matchAll(/(\S+) => \.\/staging/g)].map(
        ([, library]) => `replace ${library} => ${library} v0.${minor}.${patch}`,
      ),
  };
}
