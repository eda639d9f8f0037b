import { parseTime } from '@trireme/api-machinery';
import { dayMs } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { configmaps, secrets } from '@trireme/schema/resources';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { lastWriteMs } from '../events.ts';
import { type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { keysOf } from '../missing.ts';
import { collect, get, type Reading } from '../reads.ts';
import { present, titleOf } from '../wording.ts';
import type { PodContainer } from './pod-container.ts';

/** The settings that a container does not have, although nothing reports an error: optional ones that are missing, and outdated ones. */
export function* settingNotes(pod: Pod, container: Container): Reading<readonly string[]> {
  const { name } = container;
  const status = pod.status?.containerStatuses?.find((each) => each.name === name);
  const startedMs = parseTime(status?.state?.running?.startedAt) ?? Number.POSITIVE_INFINITY;
  const notes = yield* collect(sourcesOf(pod, container), function* ({ map, secret, isFixed }) {
    const [source, ref] = [map ?? secret, map ? configmaps : secrets];
    if (!source?.name || !(isFixed || source.optional)) return [];
    const title = titleOf({ kind: ref.kind, name: source.name });
    const object = yield* get<ApiObject>(ref, source.name, pod.metadata.namespace);
    if (typeof object !== 'object') return present(object && source.optional && `the optional ${title} does not exist`);
    const key = 'key' in source ? String(source.key) : undefined;
    return present(
      key && source.optional && keysOf(object)?.includes(key) === false && `${title} lacks the optional key "${key}"`,
      isFixed &&
        lastWriteMs(object) > startedMs &&
        `${title} has changed since "${name}" started: variables and subPath mounts change only with a restart`,
    );
  });
  return [...new Set(notes)];
}

/** The ConfigMaps and Secrets that a container reads. `isFixed`: only at its start. */
export function sourcesOf(pod: Pod, { env = [], envFrom = [], volumeMounts = [] }: Container) {
  return [
    ...envFrom.map(({ configMapRef: map, secretRef: secret }) => ({ map, secret, isFixed: true })),
    ...env.map(({ valueFrom }) => ({
      map: valueFrom?.configMapKeyRef,
      secret: valueFrom?.secretKeyRef,
      isFixed: true,
    })),
    ...volumeMounts.map((mount) => {
      const { configMap: map, secret } = pod.spec.volumes?.find((volume) => volume.name === mount.name) ?? {};
      return { map, secret: secret && { ...secret, name: secret.secretName }, isFixed: mount.subPath !== undefined };
    }),
  ];
}

/** A guess, if a mounted file has changed within the last day, and after the start of the container. */
export function unreadFiles(
  { pod, spec, status, title }: PodContainer,
  { nowMs }: Inquiry,
): Reading<readonly Finding[]> {
  const sinceMs = Math.max(nowMs - dayMs, parseTime(status.state?.running?.startedAt) ?? nowMs);
  return collect(sourcesOf(pod, spec), function* ({ map, secret, isFixed }) {
    const name = !isFixed && (map ?? secret)?.name;
    const object = name && (yield* get<ApiObject>(map ? configmaps : secrets, name, pod.metadata.namespace));
    if (typeof object !== 'object' || lastWriteMs(object) <= sinceMs) return [];
    return [
      failing(object, 'NotReloaded', `has changed since the ${title} started, which may still use the old content`, {
        isGuess: true,
        next: 'The mounted files change, but most programs read them only once. Reload the program, or restart the pod.',
      }),
    ];
  });
}
