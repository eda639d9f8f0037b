import type { ClusterChoice } from '@trireme/dev-cluster';

export interface CreateUserOptions extends ClusterChoice {
  /** A ClusterRole. */
  readonly role: string;
  /** Absent: the role applies to the whole cluster. */
  readonly namespace?: string;
  readonly days: number;
  /** Absent: NAME.kubeconfig. */
  readonly out?: string;
  readonly address?: string;
}
