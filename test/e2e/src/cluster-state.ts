import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { clusterName, getJson, trireme } from './run.ts';
import type { Space } from './space.ts';

export interface Status {
  readonly members: readonly { readonly ordinal: number; readonly leader: boolean; readonly state: string }[];
  readonly processes: readonly {
    readonly name: string;
    readonly pid?: number;
    readonly state: string;
    readonly restarts: number;
  }[];
}

export async function status(): Promise<Status> {
  return JSON.parse((await trireme(['status', '--name', clusterName, '-o', 'json'])).stdout) as Status;
}

/** Throws if the process does not run. */
export async function pidOf(name: string): Promise<number> {
  const found = (await status()).processes.find((process) => process.name === name);
  if (!found?.pid) throw new Error(`no process ${name} is running`);
  return found.pid;
}

/** The address of each node by its name. */
export async function nodeAddresses(): Promise<ReadonlyMap<string, string>> {
  return new Map(
    (await getJson<{ items: readonly Node[] }>('nodes')).items.map(({ metadata, status }) => [
      metadata.name,
      status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '',
    ]),
  );
}

export function networkNamespaceOf(node: string): string {
  return `trireme-${clusterName}-${node}`;
}

export async function podsOf({ getJson }: Space, app: string): Promise<readonly Pod[]> {
  return (await getJson<{ items: readonly Pod[] }>(`pods -l app=${app}`)).items;
}
