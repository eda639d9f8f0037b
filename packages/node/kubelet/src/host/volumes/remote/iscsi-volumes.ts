import { KeyedMutex } from '@trireme/async';
import { bareHost, emptyBytes, fromBase64, fromUtf8, hostPort, isIpv6, rethrowWithout, utf8 } from '@trireme/base';
import type { NodeFiles, Time } from '@trireme/ports';
import type { ISCSIPersistentVolumeSource, Pod } from '@trireme/schema/types/core/v1';
import { type PodPaths, podsDirectory, volumesDirectory } from '../../../pod-paths.ts';
import type { ObjectReader } from '../../object-reader.ts';
import { shareWithGroup } from '../share-with-group.ts';
import { createIscsiSessions, type IscsiTarget } from './iscsi-sessions.ts';
import type { Mounter } from './mounter.ts';

interface DiskMount {
  readonly device: string;
  readonly path: string;
  /** Default ext4. */
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly options: readonly string[];
}

/** The exit code of blkid for a device without any known signature. It is the same, with a message, for an unreadable one. */
const nothingFound = 2;

export interface IscsiMount {
  readonly pod: Pod;
  readonly source: ISCSIPersistentVolumeSource;
  /** 'mount' in the volume's directory. */
  readonly path: string;
  readonly options: readonly string[];
  readonly isBlock: boolean;
}

/** Disks of iSCSI targets. A record in the directory of each volume tells any later kubelet which sessions are in use. */
export interface IscsiVolumes {
  /** Resolves to the path of the file system, or of the device for a block volume. */
  mount(request: IscsiMount): Promise<string>;
  /** Removes the volume's directory, and ends the session with its last volume. */
  unmount(directory: string): Promise<void>;
}

export interface IscsiVolumesDeps {
  readonly files: NodeFiles;
  readonly objects: Pick<ObjectReader, 'secrets'>;
  readonly time: Time;
  readonly paths: PodPaths;
}

interface SessionRecord extends IscsiTarget {
  /** False if the machine had the session before, perhaps for disks of its own. Such a session is never ended. */
  readonly isOwn: boolean;
}

const recordName = 'session.json';

export function createIscsiVolumes(deps: IscsiVolumesDeps, mounter: Mounter): IscsiVolumes {
  const { files } = deps;
  const sessions = createIscsiSessions(files, deps.time, mounter);
  const mutex = new KeyedMutex();

  const connect = async ({ pod, source, path }: IscsiMount, target: IscsiTarget): Promise<string> => {
    // If iscsiadm is missing, fail before writing the record. The record would require a logout, which would fail too.
    await mounter.run('iscsiadm', ['--version']);
    const login = await chapLogin(deps, pod, source);
    const settings = source.chapAuthSession ? { 'node.session.auth.authmethod': 'CHAP', ...login } : {};
    const isOpen = await sessions.isOpen(target);
    const isOwn = !isOpen || (await usersOf(deps, target)).some((user) => user.isOwn);
    const record: SessionRecord = { ...target, isOwn };
    await files.writeFile(`${path.slice(0, path.lastIndexOf('/'))}/${recordName}`, utf8(JSON.stringify(record)));
    if (!isOpen) await sessions.logIn(target, settings).catch(rethrowWithout(Object.values(login)));
    return sessions.deviceOf(target, source.lun ?? 0);
  };

  return {
    async mount(request) {
      const { pod, source, path, options, isBlock } = request;
      const target = targetOf(source);
      if (isBlock) return mutex.run(target.iqn, () => connect(request, target));
      await mutex.run(target.iqn, async () => {
        if (await mounter.isMounted(path)) return;
        await mountDisk(mounter, { ...source, device: await connect(request, target), path, options });
      });
      const { fsGroup, fsGroupChangePolicy } = pod.spec.securityContext ?? {};
      if (fsGroup !== undefined && !source.readOnly) await shareWithGroup(files, path, fsGroup, fsGroupChangePolicy);
      return path;
    },
    async unmount(directory) {
      await mounter.unmount(`${directory}/mount`);
      const record = await readRecord(files, directory);
      if (!record) return files.remove(directory);
      await mutex.run(record.iqn, async () => {
        if (record.isOwn && (await usersOf(deps, record)).length === 1) await sessions.logOut(record);
        await files.remove(directory);
      });
    },
  };
}

function targetOf({ targetPortal, iqn, iscsiInterface, initiatorName }: ISCSIPersistentVolumeSource): IscsiTarget {
  if (initiatorName)
    throw new Error(
      'initiatorName is not supported. Create an interface with that name on the node, and give it as iscsiInterface',
    );
  const hasPort = !isIpv6(targetPortal) && /:\d+$/.test(targetPortal);
  const portal = hasPort ? targetPortal : hostPort(bareHost(targetPortal), 3260);
  const iface = iscsiInterface || 'default';
  // iscsiadm makes paths on the node from all three.
  const wrong = [portal, iqn, iface].find((text) => !/^[\w[][\w.:[\]-]*$/.test(text));
  if (wrong !== undefined) throw new Error(`"${wrong}" is no valid portal, IQN or interface`);
  return { portal, iqn, iface };
}

async function chapLogin(
  { objects }: IscsiVolumesDeps,
  pod: Pod,
  { chapAuthSession, secretRef }: ISCSIPersistentVolumeSource,
): Promise<Readonly<Record<string, string>>> {
  if (!chapAuthSession) return {};
  const [name, namespace] = [secretRef?.name ?? '', secretRef?.namespace || (pod.metadata.namespace ?? '')];
  const secret = (await objects.secrets(namespace, [name], 0)).get(name);
  if (!secret) throw new Error(`secret "${name}" not found`);
  const given = Object.entries(secret.data ?? {})
    .filter(([key]) => /^node\.session\.auth\.(username|password)(_in)?$/.test(key))
    .map(([key, value]) => [key, fromUtf8(fromBase64(value) ?? emptyBytes)] as const);
  // iscsiadm stores each setting as a line of a file.
  const [wrong] = given.find(([, value]) => /\p{Cc}/u.test(value)) ?? [];
  if (wrong) throw new Error(`${wrong} of secret "${name}" has a line break or another control character. Remove it`);
  return Object.fromEntries(given);
}

/** The records of all volumes on this node that use the target. */
async function usersOf(
  { files, paths }: IscsiVolumesDeps,
  { portal, iqn }: IscsiTarget,
): Promise<readonly SessionRecord[]> {
  const users: SessionRecord[] = [];
  for (const uid of await files.list(podsDirectory(paths))) {
    const pluginDirectory = `${volumesDirectory(paths, uid)}/kubernetes.io~iscsi`;
    for (const name of await files.list(pluginDirectory)) {
      const record = await readRecord(files, `${pluginDirectory}/${name}`);
      if (record?.portal === portal && record.iqn === iqn) users.push(record);
    }
  }
  return users;
}

async function readRecord(files: NodeFiles, directory: string): Promise<SessionRecord | undefined> {
  const bytes = await files.readFile(`${directory}/${recordName}`, 65_536);
  // A power failure can leave an empty file. It has ended the session too.
  return bytes?.length ? (JSON.parse(fromUtf8(bytes)) as SessionRecord) : undefined;
}

/** Mounts a disk. Formats it first if it has neither a file system nor partitions. */
async function mountDisk(mounter: Mounter, { device, path, fsType, readOnly, options }: DiskMount): Promise<void> {
  const type = fsType || 'ext4';
  // The type becomes part of the name of a program.
  if (!/^[a-z\d]+$/.test(type)) throw new Error(`the fsType "${type}" is no file system. Use ext4 or xfs`);
  const { code, stderr } = await mounter.run('blkid', ['-p', device], [nothingFound]);
  if (code === nothingFound) {
    if (stderr !== '') throw new Error(`the disk cannot be read: ${stderr}`);
    if (readOnly) throw new Error('the disk has no file system, and a read-only volume is not formatted');
    // Some versions of blkid are silent about read errors.
    await mounter.run('dd', [`if=${device}`, 'of=/dev/null', 'bs=1M', 'count=1']);
    await mounter.run(`mkfs.${type}`, [...(type.startsWith('ext') ? ['-m0'] : []), device]);
  }
  await mounter.mount(type, device, path, [...options, ...(readOnly ? ['ro'] : [])]);
}
