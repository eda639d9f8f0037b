import { timeText } from '@trireme/api-machinery';
import { mebibyte } from '@trireme/base';
import type { Volume } from '@trireme/schema/types/core/v1';
import { type Episode, episodeGapMs, type MountSpace } from '@trireme/telemetry';
import { asGuess, type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { mountOf, ownEvidence, type PodContainer, pathsIn } from '../pod/pod-container.ts';
import { podEvidence, type Reading } from '../reads.ts';
import { present } from '../wording.ts';

export const isCurrent = ({ lastMs }: Episode, { nowMs }: Inquiry): boolean => nowMs - lastMs < episodeGapMs;

/** The hard limits that the node has seen the container hit: memory, processes and space. */
export function* exhaustedLimits(container: PodContainer, inquiry: Inquiry): Reading<readonly Finding[]> {
  const { pod, spec, title } = container;
  const { memoryKills } = (yield* ownEvidence(container)) ?? {};
  if (memoryKills && isCurrent(memoryKills, inquiry)) {
    const { limitText, details, next } = yield* memoryFacts(container);
    return [
      failing(pod, 'OOMKilled', `loses processes of its ${title} for lack of memory: it has ${limitText}`, {
        details: [`the kernel has killed ${memoryKills.count} since ${timeText(memoryKills.firstMs)}`, ...details],
        next,
      }),
    ];
  }
  const { mounts = [], processes } = (yield* podEvidence(pod)) ?? {};
  if (processes?.limit && processes.threads >= 0.95 * processes.limit) {
    return [
      failing(pod, 'ProcessLimitReached', `is at its limit of ${processes.limit} processes and threads`, {
        next: 'Find what starts them and does not end or reap them, or raise --pod-max-pids of the node.',
      }),
    ];
  }
  const isWritten = (space: MountSpace): boolean =>
    'path' in space || (spec.volumeMounts ?? []).some(({ name, readOnly }) => name === space.volume && !readOnly);
  const full = mounts.find((space) => isWritten(space) && (lacksBytes(space) || lacksInodes(space)));
  return full ? [fullMount(container, full)] : [];
}

export function* memoryFacts({ pod, spec }: PodContainer) {
  const limit = spec.resources?.limits?.memory ?? pod.spec.resources?.limits?.memory;
  const inMemory = (pod.spec.volumes ?? []).filter(({ emptyDir }) => emptyDir?.medium === 'Memory');
  const mounts = inMemory.length > 0 ? ((yield* podEvidence(pod))?.mounts ?? []) : [];
  const settings = [...(spec.env ?? []).map(({ value }) => value), ...(spec.command ?? []), ...(spec.args ?? [])];
  const [heap] =
    /-Xmx\w+|--max[-_]old[-_]space[-_]size=\d+|(max-?memory|shared_buffers|cache-?size\w*|workers)[= ]\d\w*/i.exec(
      settings.join(' '),
    ) ?? [];
  return {
    limitText: limit ? `a limit of ${limit}` : 'no limit',
    details: present(
      heap && `its program is told ${heap}`,
      pod.metadata.annotations?.['kubernetes.io/limit-ranger'],
      ...inMemory.map(({ name }) => {
        const space = mounts.find((each) => 'volume' in each && each.volume === name);
        const usedBytes = space && space.totalBytes - space.availableBytes;
        return (
          usedBytes !== 0 &&
          `the volume "${name}" has medium: Memory, so its files count as memory${usedBytes ? `: ${sizeText(usedBytes)}` : ''}`
        );
      }),
    ),
    next: limit
      ? 'Raise resources.limits.memory, or make the program use less.'
      : `Set resources.requests.memory to what the program needs: ${pod.spec.nodeName} had too little left.`,
  };
}

/** Two samples of the node. Most programs are throttled while they start, which says nothing about the time after. */
const throttledLatelyMs = 25_000;

export function* throttling(container: PodContainer, inquiry: Inquiry): Reading<readonly Finding[]> {
  const { pod, spec, status, title } = container;
  const limit = spec.resources?.limits?.cpu ?? pod.spec.resources?.limits?.cpu;
  const seen = limit && (yield* ownEvidence(container))?.throttling;
  if (!seen || !isCurrent(seen, inquiry)) return [];
  if (!status.lastState?.terminated && inquiry.nowMs - seen.lastMs > throttledLatelyMs) return [];
  if (status.ready && !status.lastState?.terminated && seen.count < 2) return [];
  const finding = failing(pod, 'CpuThrottled', `is slowed down by the CPU limit of its ${title}, which is ${limit}`, {
    details: present(
      `the kernel throttles it in ${seen.percent}% of the periods, since ${timeText(seen.firstMs)}`,
      pod.metadata.annotations?.['kubernetes.io/limit-ranger'],
    ),
    next: 'Raise or remove resources.limits.cpu.',
  });
  return [seen.percent < 60 ? asGuess(finding) : finding];
}

const sizeText = (bytes: number): string => `${Math.round((10 * bytes) / mebibyte) / 10}Mi`;
const lacksBytes = ({ totalBytes, availableBytes }: MountSpace): boolean =>
  availableBytes < Math.min(totalBytes / 50, 16 * mebibyte);
const lacksInodes = ({ inodes, inodesFree }: MountSpace): boolean => inodes > 0 && inodesFree === 0;

export const isSpaceError = (line: string): boolean =>
  /no space left on device|ENOSPC|disk quota exceeded/i.test(line) && !/inotify|watchers/i.test(line);

/** A program can remove the file that did not fit, so the mount that a line names counts even if it has room now. */
export function* mountWithoutSpace(container: PodContainer, line: string): Reading<Finding | undefined> {
  if (!isSpaceError(line)) return undefined;
  const path = /shared memory|\bshm\b/i.test(line) ? '/dev/shm' : pathsIn(line).at(-1);
  const mount = path && mountOf(container, path);
  if (!mount && path !== '/dev/shm') return undefined;
  const space = (yield* podEvidence(container.pod))?.mounts.find((each) =>
    'volume' in each ? mount && each.volume === mount.name : !mount && each.path === path,
  );
  return fullMount(container, space ?? (mount ? { volume: mount.name } : { path: '/dev/shm' }));
}

function fullMount({ pod, spec }: PodContainer, space: MountSpace | { volume: string } | { path: string }): Finding {
  const volume = 'volume' in space ? pod.spec.volumes?.find(({ name }) => name === space.volume) : undefined;
  const path = 'path' in space ? space.path : spec.volumeMounts?.find(({ name }) => name === space.volume)?.mountPath;
  return failing(
    pod,
    'NoSpaceLeft',
    `has too little space in ${volume ? `the volume "${volume.name}" at ` : ''}${path}`,
    {
      details: present(
        'totalBytes' in space &&
          (lacksInodes(space)
            ? `all of its ${space.inodes} inodes are used`
            : `${sizeText(space.availableBytes)} of ${sizeText(space.totalBytes)} are free`),
      ),
      next: enlarging(volume, path) ?? `Free space on the disk of ${pod.spec.nodeName}.`,
    },
  );
}

function enlarging(volume: Volume | undefined, path: string | undefined): string | undefined {
  if (volume?.persistentVolumeClaim)
    return `Remove files, or enlarge the claim ${volume.persistentVolumeClaim.claimName}.`;
  if (volume?.emptyDir?.medium) return 'Raise the sizeLimit of the volume, or write less.';
  return !volume && path === '/dev/shm'
    ? 'Shared memory has 64Mi by default. Mount an emptyDir with medium: Memory at /dev/shm.'
    : undefined;
}
