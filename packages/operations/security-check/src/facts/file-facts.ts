import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { defaultConfigFile, serviceFiles } from '@trireme/adapter-installation';
import { isDirectory, namesIn, pathsIn } from '@trireme/adapter-system';
import type { FileFact, FileRole } from './security-facts.ts';

/** The files of a member: its store, keys and kubeconfig. */
export function memberFiles(directory: string): readonly FileFact[] {
  const pki = join(directory, 'pki');
  return [
    ...factsOf('store', [join(directory, 'log'), join(directory, 'state')]),
    ...factsOf('administrator', [join(directory, 'admin.kubeconfig')]),
    ...factsOf('pki', [pki]),
    ...below(pki).flatMap((path) => [...factsOf('pki', [path]), ...credentialFacts(path)]),
  ];
}

/** The files of a node: its identity and the configuration of its network. */
export function nodeFiles(directory: string): readonly FileFact[] {
  const credentials = namesIn(directory).filter((name) => /^node.*\.(json|key|pem)$/.test(name));
  return [
    // The CNI plugin creates readable files with the addresses of pods, in a directory that only root can enter.
    ...factsOf('cni', [...below(join(directory, 'cni', 'net.d')), join(directory, 'cni', 'ipam')]),
    ...factsOf(
      'node credential',
      credentials.map((name) => join(directory, name)),
    ),
  ];
}

export function serviceUnits(): readonly FileFact[] {
  const files = [serviceFiles('agent'), serviceFiles('server')];
  return factsOf('service', [
    defaultConfigFile,
    ...files.flatMap(({ unit, environment, token }) => [unit, environment, token]),
  ]);
}

export function credentialFacts(path: string): readonly FileFact[] {
  const name = basename(path);
  if (name.endsWith('.crt')) return factsOf('certificate', [path]);
  const part = (['controllers', 'scheduler'] as const).find((each) => name.startsWith(each));
  return [...factsOf('key', [path]), ...(part ? factsOf(part, [path]) : [])];
}

/** The files that exist. */
export function factsOf(role: FileRole, paths: readonly string[]): readonly FileFact[] {
  return paths.flatMap((path) => {
    const found = statSync(path, { throwIfNoEntry: false });
    return found ? [{ role, path, mode: found.mode & 0o777, uid: found.uid }] : [];
  });
}

/** All files below a directory. */
export function below(directory: string): readonly string[] {
  return pathsIn(directory).flatMap((path) => (isDirectory(path) ? below(path) : [path]));
}
