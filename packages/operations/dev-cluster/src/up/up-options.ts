import type { OptionsOf } from '@trireme/settings';

/** An absent setting keeps the value that the cluster has. */
export interface UpOptions extends OptionsOf<'up'> {
  readonly name: string;
  readonly install: boolean;
  readonly timeout: number;
  /** `driver` comes from the environment, so it applies only to a new cluster. */
  readonly isDefaultDriver?: boolean;
}
