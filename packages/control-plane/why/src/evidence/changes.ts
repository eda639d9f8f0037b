import { getCondition, parseTime, timeText } from '@trireme/api-machinery';
import { hourMs, isJsonObject } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { configmaps, networkpolicies, secrets } from '@trireme/schema/resources';
import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import { isolationOf } from '@trireme/service-proxy';
import { lastWriteMs } from '../events.ts';
import { type Finding, firstCauses } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import type { PodContainer } from '../pod/pod-container.ts';
import { ownEvidence } from '../pod/pod-container.ts';
import { sourcesOf } from '../pod/setting-notes.ts';
import { collect, get, list, podEvidence, type Reading } from '../reads.ts';
import { titleOf } from '../wording.ts';
import { isCurrent } from './pod-limits.ts';

const maxLines = 4;

/** True if the chain ends at a symptom or at a guess. */
export const isUnexplained = (finding: Finding): boolean =>
  firstCauses(finding).every(
    ({ reason, isGuess }) =>
      isGuess || /^(Crashed|ExitsWithoutError|Initializing|OOMKilled)$|ProbeFailed$/.test(reason),
  );

/** The writes to the container's inputs, and the observations of its node, that are nearest to the start of the trouble. */
export function* changesAtOnset(container: PodContainer, inquiry: Inquiry): Reading<readonly string[]> {
  const { pod, spec } = container;
  const { namespace, creationTimestamp } = pod.metadata;
  const onsetMs = parseTime(getCondition(pod.status?.conditions, 'Ready')?.lastTransitionTime) ?? inquiry.nowMs;
  const inputs = yield* collect(sourcesOf(pod, spec), function* ({ map, secret }) {
    const name = (map ?? secret)?.name;
    const object = name && (yield* get<ApiObject>(map ? configmaps : secrets, name, namespace));
    return typeof object === 'object' ? [object] : [];
  });
  const { policies } = isolationOf(pod, 'egress', (yield* list(networkpolicies, { namespace })) ?? []);
  const isChanged = (object: ApiObject): boolean =>
    [object.metadata.creationTimestamp, creationTimestamp].some((time) => lastWriteMs(object) > (parseTime(time) ?? 0));
  const { failedLookups = [] } = (yield* podEvidence(pod)) ?? {};
  const { throttling } = (yield* ownEvidence(container)) ?? {};
  const changes = new Map([
    ...[...inputs, ...policies]
      .filter(isChanged)
      .map((each) => [`${titleOf(each)} was written`, lastWriteMs(each)] as const),
    ...failedLookups
      .filter((each) => isCurrent(each, inquiry))
      .map(({ name, firstMs }) => [`lookups of ${name} began to fail`, firstMs] as const),
    ...(throttling ? [['its CPU limit began to throttle it', throttling.firstMs] as const] : []),
  ]);
  return [...changes]
    .filter(([, ms]) => ms > onsetMs - 24 * hourMs)
    .sort(([, a], [, b]) => Math.abs(a - onsetMs) - Math.abs(b - onsetMs))
    .slice(0, maxLines)
    .map(([text, ms]) => `${placeInTime(ms - onsetMs)} the trouble, at ${timeText(ms)}: ${text}`);
}

/** How the pods of the latest revision differ from those of the one before. */
export function templateChanges([latest, before]: readonly ReplicaSet[], { nowMs }: Inquiry): readonly string[] {
  if (!latest || !before || (!before.status?.replicas && nowMs - lastWriteMs(latest) > hourMs)) return [];
  const [now, then] = [new Map(leavesOf(latest.spec.template?.spec)), new Map(leavesOf(before.spec.template?.spec))];
  const shown = (text = 'none'): string => (text.length > 60 ? `${text.slice(0, 60)}…` : text);
  return [...new Set([...now.keys(), ...then.keys()])]
    .filter((path) => now.get(path) !== then.get(path))
    .slice(0, maxLines)
    .map(
      (path) =>
        `this revision changes ${path.slice(1)}${/(pass|secret|token|key)\w*\]\.value$/i.test(path) ? '' : ` from ${shown(then.get(path))} to ${shown(now.get(path))}`}`,
    );
}

/** Items with a name are known by it, so that a new item does not move the others. */
function leavesOf(value: unknown, path = ''): readonly (readonly [path: string, text: string])[] {
  if (Array.isArray(value) && value.every(isJsonObject))
    return value.flatMap(({ name, ...rest }, at) => leavesOf(rest, `${path}[${name ?? at}]`));
  if (isJsonObject(value)) return Object.entries(value).flatMap(([key, each]) => leavesOf(each, `${path}.${key}`));
  return [[path, Array.isArray(value) ? value.join(' ') : String(value)]];
}

function placeInTime(sinceOnsetMs: number): string {
  if (Math.abs(sinceOnsetMs) <= hourMs / 4) return 'near the start of';
  return sinceOnsetMs < 0 ? 'before' : 'during';
}
