const errorLike =
  /\b(error|exception|fatal|panic|fail(ed|ure)?|denied|refused|forbidden|cannot|can't|could not|unable|emerg|crit|err|noauth|wrongpass|unauthorized|too many|not allowed|invalid|not permitted|no space left|no such file|read-only file system)\b|: (command )?not found|Error\b|Exception\b/i;
const shownLines = 5;

export const isErrorLine = (line: string): boolean => errorLike.test(line);

/** True for a line whose level says that the program goes on. */
export const isMildLine = (line: string): boolean =>
  /^(warn(ing)?|info|notice|debug)$/i.test(
    /\b(warn(ing)?|info|notice|debug|error|fatal|emerg|panic)(?![\w./-])/i.exec(line.slice(0, 80))?.[0] ?? '',
  );

/** The end of a log, for the details of a finding. A stack trace can push the error itself out of the end, so that is added. */
export function shownLog(log: readonly string[]): readonly string[] {
  const last = log.filter((line, at) => line !== log[at + 1]).slice(-shownLines);
  const error = last.some(isErrorLine) ? undefined : log.findLast(isErrorLine);
  return [...(error ? [error, '…'] : []), ...last].map((line) => `log: ${line}`);
}
