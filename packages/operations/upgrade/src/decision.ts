/** The answer of a plan to one view of the cluster. `Run` is the plan's memory, and a `Step` changes something. */
export interface Decision<Run, Step> {
  readonly run: Run;
  readonly action: Step | typeof wait | { readonly type: 'finish'; readonly isSuccess: boolean };
  /** For the operator. */
  readonly text?: string | undefined;
}

export const wait = { type: 'wait' } as const;

/** How often an order is repeated that does not arrive. */
export const mostLostOrders = 5;

export function finish<Run>(run: Run, isSuccess: boolean, text: string): Decision<Run, never> {
  return { run, action: { type: 'finish', isSuccess }, text };
}
