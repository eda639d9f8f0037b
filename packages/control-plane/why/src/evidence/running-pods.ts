import { isPodReady } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { asDoubt, distinct, type Finding, ok } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { isNetworkError } from '../network/addresses-in.ts';
import { blockedPeers, failingLookups, unreachableDependencies } from '../network/dependencies.ts';
import { deniedAccess } from '../pod/denied-access.ts';
import { diagnose } from '../pod/diagnose.ts';
import { isErrorLine, isMildLine } from '../pod/log-lines.ts';
import type { PodContainer } from '../pod/pod-container.ts';
import { suspectsOf } from '../pod/pod-container.ts';
import { settingNotes, unreadFiles } from '../pod/setting-notes.ts';
import { collect, logTail, type Reading } from '../reads.ts';
import { kubectlOn } from '../wording.ts';
import { variableNotes } from './odd-values.ts';
import { exhaustedLimits, throttling } from './pod-limits.ts';
import { unpersistedData } from './unpersisted-data.ts';

const maxPods = 3;
const maxContainers = 3;
/** Earlier errors are likely to be over. */
const recentLines = 10;

interface Trouble {
  readonly details: readonly string[];
  /** Faults, or else doubts. */
  readonly causes: readonly Finding[];
}

export const isServing = (pod: Pod): boolean => isPodReady(pod) && !pod.metadata.deletionTimestamp;

/** What the nodes and the logs tell about pods whose status is in order. The answer is that for the first pod with a fault. */
export function* runningTrouble(pods: readonly Pod[], inquiry: Inquiry): Reading<Trouble> {
  let best: Trouble | undefined;
  for (const pod of pods.filter(isServing).slice(0, inquiry.isScan ? 1 : maxPods)) {
    const containers = suspectsOf(pod)
      .filter(({ isInit }) => !isInit)
      .slice(0, maxContainers);
    const all = yield* collect(containers, function* (container) {
      return [yield* troubleOf(container, inquiry)];
    });
    const [details, causes] = [all.flatMap((each) => each.details), distinct(all.flatMap((each) => each.causes))];
    const faults = causes.filter(({ state }) => state !== 'ok');
    if (faults.length > 0) return { details, causes: faults };
    if (!best || causes.length > best.causes.length) best = { details, causes };
  }
  return best ?? { details: [], causes: [] };
}

function* troubleOf(container: PodContainer, inquiry: Inquiry): Reading<Trouble> {
  const { pod, spec, title } = container;
  const log = (yield* logTail(pod, spec.name, false)).slice(-recentLines);
  const errors = log.filter((line) => isErrorLine(line) || isNetworkError(line));
  const grave = errors.filter((line) => !isMildLine(line));
  // Repeats of one error differ in their times.
  const kinds = new Map((grave.length > 0 ? grave : errors.slice(-1)).map((line) => [line.replace(/\d+/g, ''), line]));
  const details = [...kinds.values()].slice(-3).map((line) => `log of "${spec.name}": ${line}`);
  const notes = yield* settingNotes(pod, spec);
  const faults = [
    ...(yield* exhaustedLimits(container, inquiry)),
    ...(yield* deniedAccess(errors, inquiry)),
    ...(log.some(isNetworkError) ? yield* unreachableDependencies(pod, spec, log, inquiry) : []),
  ].map((cause) => (cause.isGuess || cause.reason === 'NameNotResolved' ? asDoubt(cause) : cause));
  if (faults.length > 0 || inquiry.isScan) return { details: [...notes, ...details], causes: faults };
  const explained = errors.length > 0 ? yield* diagnose(container, log, inquiry) : [];
  const data = grave.length > 0 ? {} : yield* unpersistedData(container);
  const doubts = [
    ...(explained.length > 0 ? explained : yield* failingLookups(pod, log, inquiry, false)),
    ...(explained.length > 0 ? [] : yield* blockedPeers(pod, spec, [], inquiry)),
    ...(yield* throttling(container, inquiry)),
    ...(data.causes ?? []),
    ...(yield* unreadFiles(container, inquiry)),
  ];
  if (notes.length > 0) {
    doubts.unshift(
      ok(pod, 'SettingsNotApplied', `runs its ${title} without some of its settings`, {
        details: notes,
        next: 'If the program needs them, create what is missing, and restart the pod.',
      }),
    );
  }
  if (doubts.length === 0 && grave.length > 0) {
    doubts.push(
      ok(pod, 'LogsErrors', `has errors at the end of the log of its ${title}`, {
        next: 'Read the log.',
        command: kubectlOn(pod, 'logs', '-c', spec.name),
      }),
    );
  }
  return {
    details: [...details, ...(data.details ?? []), ...(yield* variableNotes(container))],
    causes: doubts.map(asDoubt),
  };
}
