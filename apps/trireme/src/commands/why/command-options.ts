import type { AnyClusterChoice } from '../../kubeconfig/connect-cluster.ts';

export interface WhyOptions extends AnyClusterChoice {
  readonly namespace?: string;
  readonly watch?: boolean;
  readonly output: 'text' | 'json';
}
