import type { ApiClient } from '@trireme/client';
import { configmaps } from '@trireme/schema/resources';
import type { ConfigMap, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';

/** Users of the claims cannot write here, and their quotas do not count what a move creates. */
export const moveNamespace = 'kube-system';
const moveLabel = 'trireme.dev/volume-move';

/** A move of files, as recorded in a ConfigMap. */
export interface Move {
  /** Also that of the objects that exist for the time of the move. */
  readonly name: string;
  readonly resourceVersion?: string | undefined;
  /** A random id of the command that drives the move. A later command takes over. */
  readonly driver: string;
  readonly namespace: string;
  readonly node: string;
  readonly className: string | undefined;
  readonly parts: readonly MovePart[];
  /**
   * - 'copying': pods run on the old volumes.
   * - 'holding': the volumes are taken from their claims, so that no further pod can mount them.
   * - 'stopping': the pods end, and the last pass follows.
   * - 'switching': the copy is whole. Volumes and claims are replaced.
   * - 'starting': pods may write to the new volumes.
   * - 'finishing': the other data is deleted.
   */
  readonly phase: 'copying' | 'holding' | 'stopping' | 'switching' | 'starting' | 'finishing';
  /** The claims return to the old volumes. */
  readonly isAborted?: boolean;
  /** The move has reached 'switching', so a directory with the new volume's name is its own. */
  readonly isCopied?: boolean;
  /** The pods that had a node when all volumes were held. */
  readonly podUids?: readonly (string | undefined)[];
}

export interface MovePart {
  /** As last seen before a switch. */
  readonly claim: PersistentVolumeClaim;
  /** The old volume, before it was held. */
  readonly volume: PersistentVolume;
  readonly from: Site;
  /** Within its class, a volume keeps its name. A replicated volume has the name '' until the provisioner has made it. */
  readonly to: Site;
  readonly hadPods?: boolean;
}

/** A volume on a node. */
export interface Site {
  readonly node: string;
  readonly volume: string;
  readonly isReplicated: boolean;
  /** For a directory that keeps its name on a new node: see `MeasuredVolume`. */
  readonly generation?: string | undefined;
}

export async function readMoves(client: ApiClient): Promise<readonly Move[]> {
  const { items } = await client.resource(configmaps).listAll({ namespace: moveNamespace, labelSelector: moveLabel });
  return items.map(({ data, metadata: { resourceVersion } }) => ({ ...JSON.parse(data?.move ?? ''), resourceVersion }));
}

export function recordOf({ resourceVersion, ...move }: Move): ConfigMap {
  const metadata = { namespace: moveNamespace, name: move.name, resourceVersion, labels: { [moveLabel]: 'true' } };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { move: JSON.stringify(move) } };
}

export function hasClaim(move: Move, namespace: string, name: string): boolean {
  return claimKeysOf(move).includes(`${namespace}/${name}`);
}

export function claimKeysOf({ namespace, parts }: Move): readonly string[] {
  return parts.map(({ claim }) => `${namespace}/${claim.metadata.name}`);
}

/** The command that continues the move. */
export function commandOf(move: Move): string {
  const flags = move.isAborted ? '--abort' : `--to ${move.node}${move.className ? ` --class ${move.className}` : ''}`;
  return `trireme volume move ${claimKeysOf(move).join(' ')} ${flags}`;
}
