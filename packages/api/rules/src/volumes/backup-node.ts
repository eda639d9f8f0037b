import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { nodeOfVolume } from './local-path.ts';
import { isReplicated, nodesWithGoodCopy } from './replicas.ts';

/** The node that saves and restores a volume of a built-in class. Undefined for other storage. */
export function backupNodeOf(volume: PersistentVolume): string | undefined {
  return isReplicated(volume) ? nodesWithGoodCopy(volume)[0] : nodeOfVolume(volume);
}
