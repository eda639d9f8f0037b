import { counted } from '@trireme/base';
import type { Finding } from './finding.ts';
import { nextSteps, printable, treeOf } from './format-explanation.ts';
import { isFault, type ProblemReport, stepOf } from './problems.ts';
import { listed, present, titleOf } from './wording.ts';

/** The report as text for a terminal: each fault with its first cause at the top, then a line for each object that only waits. */
export function formatProblems({ namespace, problems, examined, unread, unchecked = [] }: ProblemReport): string {
  const place = namespace === undefined ? 'the cluster' : `the namespace ${namespace}`;
  const nameOf = ({ object }: Finding): string =>
    `${object.namespace && object.namespace !== namespace ? `${object.namespace}/` : ''}${titleOf(object)}`;
  const faults = problems.filter(isFault).map((problem, at) => {
    const step = stepOf(problem);
    const names = problem.affected.map(nameOf);
    const lines = [
      ...treeOf(step, namespace),
      ...present(names.some((name) => name !== nameOf(step)) && `Affects: ${listed(names, 8)}`),
      ...nextSteps(step),
    ];
    const number = `${at + 1}. `;
    return lines.map((line, row) => `${row === 0 ? number : ' '.repeat(number.length)}${line}`);
  });
  const waits = problems
    .filter((problem) => !isFault(problem))
    .map(({ cause, affected }) => {
      const others = affected.map(nameOf).filter((name) => name !== nameOf(cause));
      return `  ${nameOf(cause)} ${cause.message}${others.length > 0 ? ` (affects ${listed(others, 3)})` : ''}`;
    });
  const kinds = Object.entries(examined).toSorted(([, a], [, b]) => b - a);
  const total = kinds.reduce((sum, [, count]) => sum + count, 0);
  const summary = present(
    `${faults.length > 0 ? `Found ${counted(faults.length, 'problem')}` : 'No fault was found'} in ${unread.length > 0 ? 'the readable part of ' : ''}${place}.`,
    `Checked ${counted(total, 'object')}, with their pods: ${listed(
      kinds.map(([resource, count]) => `${resource} (${count})`),
      12,
    )}`,
    unread.length > 0 && `Could not read: ${listed(unread)}`,
    unchecked.length > 0 && `Could not check: ${listed(unchecked)}`,
  );
  return [...faults, ...(waits.length > 0 ? [['Waiting, with no certain fault:', ...waits]] : []), summary]
    .map((lines) => `${lines.map(printable).join('\n')}\n`)
    .join('\n');
}
