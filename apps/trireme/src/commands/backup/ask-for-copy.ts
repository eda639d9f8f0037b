import { formatBytes, formatDuration, formatTable, withCommandName } from '@trireme/adapter-terminal';
import { timeText } from '@trireme/api-machinery';
import type { CopyQuestion } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import type { ClaimCopy } from '@trireme/rules/volumes';
import { ask } from '../../terminal/confirm.ts';

/** Lets the user choose a copy. Without a terminal or an answer, throws with a command for each. `flags`: to repeat there. */
export async function askForCopy(question: CopyQuestion, flags: readonly string[]): Promise<ClaimCopy> {
  const { claim, why, candidates } = question;
  console.error(
    withCommandName(
      `Which copy of ${claim} do you mean? These are the newest; ./trireme backup list has all.\n\n${formatCandidates(question, Date.now())}\n`,
    ),
  );
  const answer = await ask('Type its ID, or nothing to stop:');
  const [chosen, other] = candidates.filter(({ id }) => answer && id.startsWith(answer));
  if (chosen && !other) return chosen;
  const commands = candidates.map(({ id }) =>
    ['  ./trireme backup restore-claim', claim, '--snapshot', id.slice(0, 8), ...flags].join(' '),
  );
  throw new CodedError(
    'which-copy',
    [`restore ${claim}: ${why}, so nothing was changed. Run one of these:`, ...commands].join('\n'),
  );
}

function formatCandidates({ candidates, presentVolume }: CopyQuestion, nowMs: number): string {
  const rows = candidates.map((copy) => [
    copy.id.slice(0, 8),
    timeText(copy.takenAtMs),
    formatDuration(nowMs - copy.takenAtMs),
    sizeText(copy),
    `${volumeText(copy)} (${copy.volume === presentVolume ? 'present' : 'former'})`,
    stateText(copy),
  ]);
  return formatTable(['ID', 'COPIED AT', 'AGE', 'SIZE', 'VOLUME', 'STATE'], rows);
}

export function volumeText({ volume, generation }: ClaimCopy): string {
  return generation ? `${volume}, started empty at ${generation}` : volume;
}

export function stateText({ state, isEmpty, isMixed }: ClaimCopy): string {
  if (state === 'whole') return isEmpty ? 'empty' : isMixed ? 'whole, not one instant' : 'whole';
  return { doubtful: 'perhaps incomplete', incomplete: 'incomplete', future: 'dated in the future' }[state];
}

export function sizeText({ sizeBytes }: Pick<ClaimCopy, 'sizeBytes'>): string {
  return sizeBytes === undefined ? 'unknown' : formatBytes(sizeBytes);
}
