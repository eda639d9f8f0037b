export interface DaemonOptions {
  readonly name: string;
  readonly successor: boolean;
  /** The descriptor of the keeper's lock, if another process has passed it on. Absent: the keeper takes the lock itself. */
  readonly lockDescriptor?: number;
}
