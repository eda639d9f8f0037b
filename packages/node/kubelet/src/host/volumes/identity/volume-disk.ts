import { type Bytes, fromUtf8, isJsonObject, utf8 } from '@trireme/base';
import type { NodeFiles } from '@trireme/ports';
import type { VolumeFacts, VolumeMarker } from '../../../volumes/decide-volume.ts';

export interface VolumePlaces {
  /** Has the directories of the built-in provisioner, and their markers. */
  readonly directory: string;
  /** Has the directories of the pods, in which volumes are mounted. */
  readonly podsDirectory: string;
}

/** The directories and markers of a node's volumes, by the name of the volume. */
export interface VolumeDisk {
  pathOf(name: string): string;
  /** The volumes that have a marker. */
  names(): Promise<readonly string[]>;
  /** Undefined if it is absent or damaged. */
  marker(name: string): Promise<VolumeMarker | undefined>;
  /** Resolves when the marker survives a power cut. */
  mark(name: string, marker: VolumeMarker): Promise<void>;
  /** Undefined if `path` leads to no directory. */
  look(path: string): Promise<VolumeFacts['directory']>;
  isMounted(name: string): Promise<boolean>;
  /** Whether a restore has set aside the directory with this stamp. */
  wasSetAside(name: string, stamp: string): Promise<boolean>;
  /** Whether `path` has files, and is not the directory of the volume. */
  hasFilesElsewhere(name: string, path: string): Promise<boolean>;
}

const markerSuffix = '.identity';

export const markerPathOf = (volumePath: string): string => volumePath + markerSuffix;

const maxMarkerBytes = 65_536;

export function createVolumeDisk(files: NodeFiles, { directory, podsDirectory }: VolumePlaces): VolumeDisk {
  const pathOf = (name: string): string => `${directory}/${name}`;
  const statOf = async (path: string) => {
    const stat = await files.stat((await files.realPath(path)) ?? path);
    return stat?.type === 'directory' ? stat : undefined;
  };
  const stampOf = async (path: string): Promise<string | undefined> => {
    const stat = await statOf(path);
    return stat && (stat.stamp ?? stat.identity);
  };
  const look: VolumeDisk['look'] = async (path) => {
    const stamp = await stampOf(path);
    if (stamp === undefined) return undefined;
    // A new file system has this directory.
    const isEmpty = (await files.list(path, 2)).every((name) => name === 'lost+found');
    return { stamp, parentStamp: (await stampOf(directory)) ?? '', isEmpty };
  };
  return {
    pathOf,
    look,
    names: async () =>
      (await files.list(directory)).flatMap((name) =>
        name.endsWith(markerSuffix) ? name.slice(0, -markerSuffix.length) : [],
      ),
    async marker(name) {
      const bytes = await files.readFile(markerPathOf(pathOf(name)), maxMarkerBytes);
      return bytes && parseMarker(fromUtf8(bytes));
    },
    mark: (name, marker) => replaceFile(files, directory, markerPathOf(name), utf8(`${JSON.stringify(marker)}\n`)),
    isMounted: async (name) =>
      (await files.mountsBelow(podsDirectory)).some((mount) => mount.endsWith(`~local-volume/${name}`)),
    async wasSetAside(name, stamp) {
      const former = (await files.list(directory)).filter((each) => each.startsWith(`${name}.before-restore-`));
      return (await Promise.all(former.map((each) => stampOf(pathOf(each))))).includes(stamp);
    },
    async hasFilesElsewhere(name, path) {
      if (path === pathOf(name) || (await look(path))?.isEmpty !== false) return false;
      return (await statOf(path))?.identity !== (await statOf(pathOf(name)))?.identity;
    },
  };
}

/** Resolves when the new content survives a power cut. */
export async function replaceFile(files: NodeFiles, directory: string, name: string, content: Bytes): Promise<void> {
  const path = `${directory}/${name}`;
  await files.writeFile(`${path}.new`, content, { mode: 0o600 });
  await files.sync?.(`${path}.new`);
  await files.rename(`${path}.new`, path);
  await files.sync?.(directory);
}

function parseMarker(text: string): VolumeMarker | undefined {
  try {
    const value: unknown = JSON.parse(text);
    const { id, formerIds, stamp, parentStamp, hasFiles, copyTakenAtMs, isOfWholeDisk } = isJsonObject(value)
      ? value
      : {};
    if (typeof id !== 'string' || typeof stamp !== 'string' || typeof parentStamp !== 'string') return undefined;
    return {
      id,
      formerIds: Array.isArray(formerIds) ? formerIds.map(String) : [],
      stamp,
      parentStamp,
      hasFiles: hasFiles !== false,
      copyTakenAtMs: typeof copyTakenAtMs === 'number' ? copyTakenAtMs : undefined,
      isOfWholeDisk: isOfWholeDisk === true || undefined,
    };
  } catch {
    return undefined;
  }
}
