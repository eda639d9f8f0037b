export interface DownOptions {
  readonly name: string;
  readonly purge: boolean;
  /** In milliseconds. Default: one of `podLimitsMs`. */
  readonly gracePeriod?: number | undefined;
}

/** The time for all pods to end. Pods whose data is deleted only need time to sign off elsewhere. */
export const podLimitsMs = { keepingData: 60_000, deletingData: 5000 } as const;
