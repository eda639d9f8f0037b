const errorLike =
  /\b(error|exception|fatal|panic|fail(ed|ure)?|denied|refused|forbidden|cannot|can't|unable)\b|Error\b|Exception\b/i;
const shownLines = 5;

export const isErrorLine = (line: string): boolean => errorLike.test(line);

/** The end of a log, for the details of a finding. A stack trace can push the error itself out of the end, so that is added. */
export function shownLog(log: readonly string[]): readonly string[] {
  const last = log.slice(-shownLines);
  const error = last.some(isErrorLine) ? undefined : log.findLast(isErrorLine);
  return [...(error ? [error, '…'] : []), ...last].map((line) => `log: ${line}`);
}
