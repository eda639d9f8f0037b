import { section } from '../object-story.ts';
import type { ProgramFailure, ProgramOutcome } from './simulate-program.ts';

/** The outcome as `trireme simulate` prints it. */
export function formatProgramOutcome(outcome: ProgramOutcome): string {
  const { passed, failure, notCompared, denied, unusedPermissions } = outcome;
  const counts = Object.entries(passed.faults).map(([name, count]) => `${count} ${name}`);
  const summary = `Passed ${passed.runs} ${passed.runs === 1 ? 'run' : 'runs'}. Faults: ${counts.join(', ') || 'none'}.`;
  return [
    ...(failure ? describeFailure(failure) : [summary]),
    ...section('Not compared, because they differ between two runs without faults', indent(notCompared)),
    ...section('Warning: the service account was not allowed to', indent(denied)),
    ...section('Warning: no run has used these permissions', indent(unusedPermissions ?? [])),
    ...(failure || unusedPermissions ? [] : ['Permissions were not checked: the operator ran as an administrator.']),
  ].join('\n\n');
}

function describeFailure(failure: ProgramFailure): readonly string[] {
  const { seed, check, what, object, step, faults, faultsAtFirst, isRepeatable } = failure;
  const title = isRepeatable
    ? `The faults that matter (${faults.length} of ${faultsAtFirst}); --inject repeats them`
    : 'The faults. They did not cause it a second time, so it depends on timing too';
  const calm = isRepeatable ? 'It needs no fault.' : 'No fault happened, so it depends on timing.';
  const mayBeEarly = ['same-result', 'deletions-end', 'has-owner'].includes(check);
  return [
    `${seed === undefined ? 'The operator' : `Seed ${seed}`} violates "${check}" after the step "${step}":\n  ${what}`,
    ...(faults.length > 0 ? section(title, indent(faults)) : [calm]),
    ...section(`The last writes to ${object}`, failure.writes),
    ...section('Refused requests of the operator', failure.refusals),
    ...section('Its last output', indent(failure.output)),
    ...(mayBeEarly ? ['If the operator would still have corrected this, give it more time with --settle.'] : []),
  ];
}

function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
