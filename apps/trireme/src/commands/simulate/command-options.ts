export interface SimulateFlags {
  readonly setup: readonly string[];
  readonly recursive?: boolean;
  readonly serviceAccount?: string;
  readonly nodes: number;
  readonly seeds: number;
  readonly seed?: number;
  readonly faults?: readonly string[];
  readonly inject: readonly string[];
  readonly skip?: readonly string[];
  readonly ignoreField: readonly string[];
  readonly quiet?: number;
  readonly settle?: number;
  readonly output: 'text' | 'json';
}

/** A value of `--filename` or `--delete`. */
export interface StepFlag {
  readonly action: 'apply' | 'delete';
  readonly path: string;
}
