import type { PodChoiceOptions } from '../options/index.ts';

export interface TopOptions extends PodChoiceOptions {
  readonly allNamespaces?: boolean;
  readonly containers?: boolean;
  readonly sortBy: 'name' | 'cpu' | 'memory';
  readonly output: 'text' | 'json';
}
