/**
 * An operating error that a caller can act on. The code is stable and is what programs match; the message names the
 * action that failed and what to do, and may change freely.
 */
export class CodedError<Code extends string = string> extends Error {
  override readonly name: string = 'CodedError';
  readonly code: Code;

  constructor(code: Code, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** True for a `CodedError` with this code. */
export function hasCode<Code extends string>(error: unknown, code: Code): error is CodedError<Code> {
  return error instanceof CodedError && error.code === code;
}

/** The message of any thrown value, for logs and other errors. Leaves out the text that `JSON.parse` quotes, which may be secret. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const quotesText = error.name === 'SyntaxError' && error.message.endsWith(' is not valid JSON');
  return quotesText ? 'the text is not valid JSON' : error.message;
}

/** As `messageOf`, with the name of the error and its stack. */
export function stackOf(error: unknown): string {
  const stack = error instanceof Error ? error.stack?.replace(error.message, () => messageOf(error)) : undefined;
  return stack ?? messageOf(error);
}
