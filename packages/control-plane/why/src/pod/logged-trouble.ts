import type { Pod } from '@trireme/schema/types/core/v1';
import { distinct, type Finding } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { isNetworkError } from '../network/addresses-in.ts';
import { unreachableDependencies } from '../network/dependencies.ts';
import { logTail, type Reading } from '../reads.ts';
import { deniedAccess } from './denied-access.ts';
import { isErrorLine } from './log-lines.ts';
import { settingNotes } from './setting-notes.ts';

const maxContainers = 3;
/** Earlier errors are likely to be over. */
const recentLines = 10;

/** The errors at the end of the logs of a running pod, with notes on its settings, and the causes that the objects confirm. */
export function* loggedTrouble(
  pod: Pod,
  inquiry: Inquiry,
): Reading<{ readonly details: readonly string[]; readonly causes: readonly Finding[] }> {
  const details: string[] = [];
  const causes: Finding[] = [];
  for (const spec of pod.spec.containers.slice(0, maxContainers)) {
    const log = (yield* logTail(pod, spec.name, false)).slice(-recentLines);
    const last = log.findLast((line) => isErrorLine(line) || isNetworkError(line));
    details.push(...(yield* settingNotes(pod, spec)));
    if (!last) continue;
    details.push(`log of "${spec.name}": ${last}`);
    causes.push(...(yield* deniedAccess(log, inquiry)));
    if (log.some(isNetworkError)) causes.push(...(yield* unreachableDependencies(pod, spec, log, inquiry)));
  }
  return { details, causes: distinct(causes) };
}
