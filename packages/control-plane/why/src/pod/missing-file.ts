import { containersOf } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { configmaps, secrets } from '@trireme/schema/resources';
import type { VolumeMount } from '@trireme/schema/types/core/v1';
import { type Finding, failing } from '../finding.ts';
import { keysOf } from '../missing.ts';
import { get, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';
import { otherMounts, volumeFacts } from './file-access.ts';
import type { PodContainer } from './pod-container.ts';
import { mountOf, pathsIn } from './pod-container.ts';

const searchPath = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** A finding if the line misses a file that a mount hides, or that a mount has at another place. */
export function* missingFile(container: PodContainer, line: string): Reading<Finding | undefined> {
  if (!/no such file|not found|can(not|'t) (find|open)|ENOENT|does not exist/i.test(line)) return undefined;
  const { pod, spec } = container;
  const [, program] = /exec: "([^"/ ]+)": executable file not found/.exec(line) ?? [];
  const [, relative] = /(?:exec: "|can't open file ')(?:\.\/)?([^"'/][^"']*)["']/.exec(line) ?? [];
  const paths = program
    ? searchPath.map((directory) => `${directory}/${program}`)
    : [...pathsIn(line), ...present(spec.workingDir && relative && `${spec.workingDir}/${relative}`)];
  const mounts = (spec.volumeMounts ?? []).filter(
    ({ mountPath, subPath }) => !subPath && !mountPath.startsWith('/var/run/secrets'),
  );
  for (const mount of mounts) {
    const files = yield* filesOf(container, mount);
    const path = paths.find((each) => mountOf(container, each) === mount);
    const inside = path?.slice(mount.mountPath.length).replace(/^\//, '');
    if (path && inside && !files?.includes(inside)) {
      return failing(
        pod,
        'HiddenByMount',
        `mounts the volume "${mount.name}" over ${mount.mountPath}, where it hides the image's files and has no ${inside}`,
        {
          isGuess: !files,
          details: files
            ? [`files of the volume: ${listed(files)}`]
            : [volumeFacts(container, mount), ...otherMounts(container, mount.name)],
          next: 'If the file is in the image, mount the volume elsewhere, or only single files of it with subPath. Otherwise add the file, or correct its name.',
        },
      );
    }
    const meant = !path && paths.find((each) => files?.includes(each.split('/').at(-1) ?? ''));
    if (meant) {
      return failing(pod, 'MountedElsewhere', `looks for ${meant}, but has that file in ${mount.mountPath}`, {
        next: `Correct the mountPath of the volume "${mount.name}", or the path in the program.`,
      });
    }
  }
  return yield* unmountedVolume(container, paths);
}

/** A guess, if the missing file is in a volume of the pod that this container does not mount. */
function* unmountedVolume(container: PodContainer, paths: readonly string[]): Reading<Finding | undefined> {
  const { pod, spec, title } = container;
  for (const { name } of pod.spec.volumes ?? []) {
    if (spec.volumeMounts?.some((mount) => mount.name === name)) continue;
    const files = yield* filesOf(container, { name, mountPath: '' });
    const path = paths.find(
      (each) =>
        files?.includes(each.replace(/.*\//, '')) ||
        containersOf(pod.spec).some((other) => mountOf({ ...container, spec: other }, each)?.name === name),
    );
    if (path)
      return failing(
        pod,
        'VolumeNotMounted',
        `looks for ${path}, but does not mount the volume "${name}" in its ${title}`,
        {
          isGuess: true,
          details: otherMounts(container, name),
          next: 'Add the volume to the volumeMounts of this container.',
        },
      );
  }
  return undefined;
}

/** The ways in which a mount differs from a plain path, by the errors that they cause. */
const mountEffects: readonly (readonly [error: RegExp, next: string])[] = [
  [
    /is a directory|EISDIR|not a (regular )?file/i,
    'A volume is mounted as a directory. For one file, set subPath to its key, or mount the volume at the directory above.',
  ],
  [
    /resource busy|EBUSY|cross-device|EXDEV/i,
    'A mount point cannot be renamed or removed, and no file can be renamed into it. Work in a directory below the mount, or on a copy in an emptyDir.',
  ],
  [
    /directory index|no index/i,
    'The volume hides the files that the image has there, and has no index file. Fill the volume, or mount it elsewhere.',
  ],
  [/not empty|lost\+found/i, 'Let the program use a directory below the mount, or set subPath.'],
  [
    /permissions|ownership|owned by|too open|world[- ]/i,
    'Set the mode and the owner that the program demands, with defaultMode or an init container. fsGroup adds rights for the group at each mount.',
  ],
];

/** A guess, if one of the last errors names a path on a volume: the facts of that mount. */
export function* namedMount(container: PodContainer, lines: readonly string[]): Reading<Finding | undefined> {
  const { pod } = container;
  for (const line of lines.slice(-5).toReversed()) {
    const [, next] = mountEffects.find(([error]) => error.test(line)) ?? [];
    const path = pathsIn(line).findLast((each) => mountOf(container, each));
    const mount = path && mountOf(container, path);
    if (!mount || !next) continue;
    const { name } = mount;
    const files = yield* filesOf(container, mount);
    return failing(
      pod,
      'MountUnsuitable',
      `cannot use ${path} as the volume "${name}" at ${mount.mountPath} provides it`,
      {
        isGuess: true,
        details: present(volumeFacts(container, mount), files && `its files: ${listed(files)}`),
        next,
      },
    );
  }
  return undefined;
}

/** Undefined unless the volume is a ConfigMap or a Secret. */
function* filesOf({ pod }: PodContainer, { name }: VolumeMount): Reading<readonly string[] | undefined> {
  const { configMap, secret } = pod.spec.volumes?.find((volume) => volume.name === name) ?? {};
  const [items, source] = [(configMap ?? secret)?.items, configMap?.name ?? secret?.secretName];
  if (items || !source) return items?.map(({ path }) => path);
  const object = yield* get<ApiObject>(configMap ? configmaps : secrets, source, pod.metadata.namespace);
  return typeof object === 'object' ? keysOf(object) : undefined;
}
