import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { findKubernetesProgram } from '../run/kubernetes-program.ts';
import { findEtcd } from '../store/find-etcd.ts';

export interface PeerPrograms {
  readonly etcd: string;
  readonly apiserver: string;
  /** 'kube-apiserver 1.37.3 on etcd 3.7.3' */
  readonly title: string;
}

/** Finds kube-apiserver and etcd in the directory of `--peer`, or builds them. Undefined if one of them cannot be had. */
export async function findPeer(
  directory: string | undefined,
  say: (line: string) => void,
): Promise<PeerPrograms | undefined> {
  const apiserver = await findKubernetesProgram('kube-apiserver', directory, say);
  if (!apiserver) return undefined;
  const named = directory && resolve(directory, 'etcd');
  if (named && !existsSync(named)) throw new Error(`--peer ${directory}: ${named} is missing`);
  const etcd = await findEtcd(named, say);
  return etcd && { etcd: etcd.path, apiserver: apiserver.path, title: `${apiserver.title} on etcd ${etcd.version}` };
}
