import { compilePattern as compileFor, type Pattern } from '@trireme/patterns';
import { Failure } from '../values/value.ts';

export function compilePattern(source: string): Pattern | Failure {
  const pattern = compileFor(source, 'schema');
  return 'problem' in pattern ? new Failure(pattern.message) : pattern;
}
