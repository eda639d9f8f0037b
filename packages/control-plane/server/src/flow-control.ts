import type { FlowControlOptions } from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import type { SectionOptions } from '@trireme/settings';

export function readFlowControl(flags: SectionOptions<'flowControl'>): Partial<FlowControlOptions> {
  const { maxRequestsInflight: reading, maxMutatingRequestsInflight: mutating, enablePriorityAndFairness } = flags;
  const priorityAndFairness = enablePriorityAndFairness !== 'false';
  if (priorityAndFairness && reading === 0 && mutating === 0) {
    throw new CodedError(
      'no-requests-in-flight',
      'start the API server: with --max-requests-inflight 0 and --max-mutating-requests-inflight 0 there is nothing to share. Raise one, or add --enable-priority-and-fairness false for no limit.',
    );
  }
  return {
    priorityAndFairness,
    ...(reading !== undefined && { maxRequestsInFlight: reading }),
    ...(mutating !== undefined && { maxMutatingRequestsInFlight: mutating }),
  };
}
