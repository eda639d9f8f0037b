import type { FlowControlOptions } from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import { defaults, type SectionOptions } from '@trireme/settings';

export function readFlowControl(flags: SectionOptions<'flowControl'>): Partial<FlowControlOptions> {
  const all = { ...defaults, ...flags };
  const { maxRequestsInflight: reading, maxMutatingRequestsInflight: mutating, enablePriorityAndFairness } = all;
  const priorityAndFairness = enablePriorityAndFairness !== 'false';
  if (priorityAndFairness && reading === 0 && mutating === 0) {
    throw new CodedError(
      'no-requests-in-flight',
      'start the API server: with --max-requests-inflight 0 and --max-mutating-requests-inflight 0 there is nothing to share. Raise one, or add --enable-priority-and-fairness false for no limit.',
    );
  }
  return { priorityAndFairness, maxRequestsInFlight: reading, maxMutatingRequestsInFlight: mutating };
}
