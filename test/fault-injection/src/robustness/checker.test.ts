import { expect, it } from 'vitest';
import { refusalIn } from './checker.ts';

const linearized = 'logger.go:146: INFO\tLinearization success\n';
const accepted = `${linearized}INFO\tWatch validation success\nINFO\tSerializable validation success\nPASS\n`;

it.each<[string, string, boolean, string | undefined]>([
  ['all checks passed', accepted, false, undefined],
  ['a check failed', `${linearized}  validate_test.go:54: watch: Failure: x\nFAIL\n`, true, 'watch: Failure: x'],
  ['it crashed after the checks', `${accepted}panic: x\n`, true, 'the checker failed: panic: x'],
  [
    'it found no requests',
    `${linearized}PASS\n`,
    false,
    'the checker did not run: Watch validation, Serializable validation',
  ],
  [
    'the program is not the checker',
    '',
    false,
    'the checker did not run: Linearization, Watch validation, Serializable validation',
  ],
])("reads the checker's verdict when %s", (_, output, failed, expected) => {
  expect(refusalIn(output, failed)).toBe(expected);
});
