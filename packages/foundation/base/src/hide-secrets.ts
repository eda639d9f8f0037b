import { toBase64, utf8 } from './bytes.ts';
import { CodedError, messageOf } from './coded-error.ts';

/** A shorter value, such as 'on' or '80', would match parts of most messages, and so give itself away. */
const shortestLength = 4;
/** A shorter value is hidden only where it stands alone: 'user' is no part of 'users'. */
const wordLength = 8;
/** Programs cut long values. A part of this length from the beginning is hidden too. */
const headLength = 16;
/** A user chooses both the values and the text, so the work has limits: in lines of values, and in compared characters. */
const [maxLines, maxSteps] = [30_000, 20_000_000];
const maxShownLength = 200_000;

/**
 * Replaces these values by '***' in a text from a program that was given them: a runtime, a driver, a webhook. Finds a value also
 * quoted, in a URL, in base64, line by line, and cut at its end. Cuts a text that would take too long to search.
 */
export function hideSecrets(text: string, values: Iterable<string>): string {
  return createSecretHider(() => values)(text);
}

/** As `hideSecrets`, for several texts, which share one limit of work. Asks for the values at the first text. */
export function createSecretHider(values: () => Iterable<string>): (text: string) => string {
  let search: { readonly forms: readonly string[]; room: number } | undefined;
  return (text) => {
    if (text === '') return text;
    if (!search) {
      const forms = formsOf(values());
      search = { forms: forms ?? [], room: forms ? Math.min(maxShownLength, Math.floor(maxSteps / forms.length)) : 0 };
    }
    const length = Math.min(text.length, search.room);
    search.room = Math.max(0, search.room - length - headLength);
    // A value that begins before the cut must still be found.
    const shown = length > 0 ? withoutForms(text.slice(0, length + headLength), length, search.forms) : '';
    return length < text.length ? `${shown}[cut, as it may quote a large Secret]` : shown;
  };
}

function withoutForms(text: string, shownLength: number, forms: readonly string[]): string {
  const isHidden = new Uint8Array(text.length);
  for (const form of forms) {
    const head = form.slice(0, headLength);
    for (let start = text.indexOf(head); start >= 0; ) {
      let end = start + head.length;
      while (end < text.length && text[end] === form[end - start]) end++;
      // The letter of an escape such as \n begins no word.
      const isInWord = (isLetter(text[start - 1]) && text[start - 2] !== '\\') || isLetter(text[end]);
      if (form.length >= wordLength || !isInWord) isHidden.fill(1, start, end);
      start = text.indexOf(head, end);
    }
  }
  let shown = '';
  for (let i = 0; i < shownLength; i++) shown += isHidden[i] ? (isHidden[i - 1] ? '' : '***') : text[i];
  return shown;
}

/** Throws the error of a call that was given these values. If it quotes one, throws a copy with its code and no cause. */
export function rethrowWithout(values: Iterable<string>): (error: unknown) => never {
  return (error) => {
    const message = hideSecrets(messageOf(error), values);
    if (message === messageOf(error)) throw error;
    throw error instanceof CodedError ? new CodedError(error.code, message) : new Error(message);
  };
}

const isLetter = (character = ''): boolean => /[A-Za-z\d]/.test(character);

/** Undefined if the values have too many lines. */
function formsOf(values: Iterable<string>): readonly string[] | undefined {
  const parts = new Set<string>();
  const encoded: string[] = [];
  for (const value of values) {
    if (value.length < shortestLength) continue;
    // Each program spells control characters and invalid bytes in its own way.
    for (const [line] of value.matchAll(/[^\p{Cc}\ufffd]{4,}/gu)) if (parts.add(line.trim()).size > maxLines) break;
    if (parts.add(value).size > maxLines || encoded.push(toBase64(utf8(value))) > maxLines) return undefined;
  }
  const quoted = (part: string): string => JSON.stringify(part).slice(1, -1);
  const inUrl = (part: string): string => encodeURIComponent(part.replace(/\p{Cs}/gu, ''));
  const forms = new Set([...[...parts].flatMap((part) => [part, quoted(part), inUrl(part)]), ...encoded]);
  return [...forms].filter((form) => form.length >= shortestLength);
}
