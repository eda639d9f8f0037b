import { countSteps } from '@trireme/base';
import { compilePattern as compileFor, type Pattern } from '@trireme/patterns';
import { Failure } from '../values/value.ts';

export function compilePattern(source: string): Pattern | Failure {
  // Any user writes patterns in the selectors of devices. The steps move a long check to another thread.
  const pattern = compileFor(source, 'schema', (cost) => countSteps(4 * cost));
  return 'problem' in pattern ? new Failure(pattern.message) : pattern;
}
