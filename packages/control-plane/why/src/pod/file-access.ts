import { containersOf } from '@trireme/rules/pods';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { Volume, VolumeMount } from '@trireme/schema/types/core/v1';
import { asGuess, type Finding, failing } from '../finding.ts';
import { get, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';
import { mountOf, type PodContainer, pathsIn, volumeOf } from './pod-container.ts';
export function isFromApi(container: PodContainer, mount: VolumeMount): boolean {
  const volume = volumeOf(container, mount);
  return Boolean(volume?.configMap ?? volume?.secret ?? volume?.projected ?? volume?.downwardAPI);
}

export const isDenial = (line: string): boolean =>
  /permission denied|EACCES|operation not permitted|EPERM|AccessDenied|not writ(e)?able/i.test(line);

const userIdOf = ({ pod, spec }: PodContainer) =>
  spec.securityContext?.runAsUser ?? pod.spec.securityContext?.runAsUser;

export function userOf(container: PodContainer): string {
  const user = userIdOf(container);
  return user === undefined ? 'the user of its image' : `user ${user}`;
}

/** A finding if the line tells of a file that is read-only, or closed to the container's user. */
export function* fileAccess(container: PodContainer, line: string): Reading<Finding | undefined> {
  const isReadOnly = /read-only file ?system|EROFS/i.test(line);
  if (!isReadOnly && !isDenial(line)) return undefined;
  // A shell starts its errors with the name of its script.
  const named = pathsIn(line.replace(/^\S+: (line )?\d+: |request: ".*/g, '')).at(-1);
  const path =
    named ??
    (/\b(open|creat|writ|mkdir|ch(own|mod|dir)|touch|file|dir)/i.test(line)
      ? likelyDirectory(container, isReadOnly)
      : undefined);
  const finding = isReadOnly
    ? readOnly(container, path)
    : path
      ? yield* foreignFiles(container, path, line)
      : undefined;
  return finding && path !== named ? asGuess(finding) : finding;
}

/** For an error with a relative path: the working directory, or else the first mount that can cause the error. */
function likelyDirectory(container: PodContainer, isReadOnly: boolean): string | undefined {
  const { workingDir, volumeMounts = [], securityContext } = container.spec;
  if (workingDir || (isReadOnly && securityContext?.readOnlyRootFilesystem)) return workingDir;
  const mount = volumeMounts.find(
    (each) =>
      !each.mountPath.startsWith('/var/run/secrets') &&
      (each.readOnly || isFromApi(container, each)) === isReadOnly &&
      (isReadOnly || !volumeOf(container, each)?.emptyDir),
  );
  return mount?.mountPath ?? (isReadOnly ? undefined : 'its working directory');
}

function readOnly(container: PodContainer, path: string | undefined): Finding | undefined {
  const { pod, spec, title } = container;
  const mount = path === undefined ? undefined : mountOf(container, path);
  if (mount) {
    return failing(pod, 'ReadOnlyVolume', `writes to ${path} in the volume "${mount.name}", which is read-only`, {
      next: isFromApi(container, mount)
        ? 'Volumes of ConfigMaps and Secrets are always read-only. Write to an emptyDir, and copy the files there if needed.'
        : 'Remove readOnly from the mount and from the volume.',
    });
  }
  if (!spec.securityContext?.readOnlyRootFilesystem) return undefined;
  return failing(pod, 'ReadOnlyRoot', `sets readOnlyRootFilesystem for its ${title}, which writes to ${path ?? 'it'}`, {
    next: 'Mount an emptyDir at the directory that the program writes to.',
  });
}

function* foreignFiles(container: PodContainer, path: string, line: string): Reading<Finding | undefined> {
  const { pod, spec } = container;
  const hasNoUser = !userIdOf(container);
  // Root changes owners and modes by its capabilities.
  const mayBeRoot = hasNoUser && !(spec.securityContext?.runAsNonRoot ?? pod.spec.securityContext?.runAsNonRoot);
  const dropped = mayBeRoot && spec.securityContext?.capabilities?.drop;
  const isOwnersRight = /not permitted|EPERM/i.test(line);
  if (dropped && isOwnersRight) return undefined;
  const details = present(
    dropped &&
      `it drops the capabilities ${listed(dropped)}, and without DAC_OVERRIDE even root must obey the modes of files`,
  );
  const mount = mountOf(container, path);
  if (mount && isFromApi(container, mount) && /\b(writ|creat|mkdir)/i.test(line)) return readOnly(container, path);
  if (mount) {
    return failing(
      pod,
      'VolumeNotPermitted',
      `runs as ${userOf(container)}, which has no permission for ${path} in the volume "${mount.name}"`,
      {
        details: [...details, volumeFacts(container, mount), ...otherMounts(container, mount.name)],
        next: isOwnersRight
          ? 'Only the owner changes the mode of a file, and only root its owner; fsGroup gives neither right. Use a directory below the mount, or set the owner in an init container that runs as root.'
          : yield* ownerAdvice(container, mount),
      },
    );
  }
  return failing(
    pod,
    'ImageNotPermitted',
    `${hasNoUser ? 'runs as the user of its image, which' : `sets runAsUser, and ${userOf(container)}`} has no permission for ${path} in the image`,
    {
      isGuess: hasNoUser,
      details,
      next: 'Use an image that is made for this user, or mount an emptyDir at that directory.',
    },
  );
}

function* ownerAdvice(container: PodContainer, mount: VolumeMount): Reading<string> {
  const { metadata, spec } = container.pod;
  const volume = volumeOf(container, mount);
  const claim =
    volume?.persistentVolumeClaim &&
    (yield* get(persistentvolumeclaims, volume.persistentVolumeClaim.claimName, metadata.namespace));
  const bound =
    typeof claim === 'object' && claim.spec.volumeName && (yield* get(persistentvolumes, claim.spec.volumeName));
  const source = typeof bound === 'object' ? bound.spec : volume;
  if (source?.hostPath || source?.nfs)
    return `Change the owner of the directory: fsGroup does not apply to ${source.nfs ? 'NFS' : 'a hostPath'}.`;
  if (isFromApi(container, mount))
    return 'The files belong to root. Set securityContext.fsGroup of the pod, or a wider defaultMode in the volume. A mode without a leading 0 is decimal.';
  return spec.securityContext?.fsGroup === undefined
    ? 'Set securityContext.fsGroup of the pod, or run as the user that has written the files.'
    : 'Run as the user that has written the files, or change their owner in an init container.';
}

export function volumeFacts(container: PodContainer, mount: VolumeMount): string {
  const { name: _, ...source }: Partial<Volume> = volumeOf(container, mount) ?? {};
  const mode = (source.configMap ?? source.secret ?? source.projected)?.defaultMode;
  const group = container.pod.spec.securityContext?.fsGroup;
  const facts = present(
    ...Object.keys(source),
    mount.subPath && `subPath ${mount.subPath}`,
    mode !== undefined && `defaultMode 0${mode.toString(8)}`,
    group === undefined ? 'no fsGroup' : `fsGroup ${group}`,
  );
  return `the volume: ${facts.join(', ')}`;
}

/** Lines about the other containers of the pod that mount the volume. */
export function otherMounts(container: PodContainer, volume: string): readonly string[] {
  return containersOf(container.pod.spec)
    .filter((spec) => spec !== container.spec)
    .slice(0, 3)
    .map((spec) => {
      const mount = spec.volumeMounts?.find(({ name }) => name === volume);
      return `the container "${spec.name}" ${mount ? `has it at ${mount.mountPath}, and runs as ${userOf({ ...container, spec })}` : 'does not mount it'}`;
    });
}

/** A finding if the runtime cannot make a mount point. */
export function mountConflict(container: PodContainer, line: string): Finding | undefined {
  const [, path] = /error mounting .* to rootfs at \\?"([^"\\]+)/.exec(line) ?? [];
  const mount = path && mountOf(container, path);
  if (!path || !mount) return undefined;
  // Most images link /var/run to /run.
  const outer = [path, path.replace(/^\/var\/run\//, '/run/')]
    .map((each) => mountOf(container, each.replace(/\/[^/]+\/?$/, '')))
    .find(Boolean);
  const subject = `cannot mount the volume "${mount.name}" at ${path}`;
  if (outer && (outer.readOnly || isFromApi(container, outer)))
    return failing(
      container.pod,
      'MountConflict',
      `${subject}, inside the read-only volume "${outer.name}" at ${outer.mountPath}`,
      { next: 'Mount them side by side, or join them in a projected volume.' },
    );
  if (!/not a directory/i.test(line)) return undefined;
  return failing(
    container.pod,
    'MountConflict',
    `${subject}: ${mount.subPath ? `of the subPath ${mount.subPath} and that path, one is a file and the other a directory` : 'without subPath it is a directory, and the image has a file there'}`,
    { next: 'To mount one file, set subPath to an existing key, and mountPath to the whole path of the file.' },
  );
}
