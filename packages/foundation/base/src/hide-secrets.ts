import { toBase64, utf8 } from './bytes.ts';
import { CodedError, messageOf } from './coded-error.ts';

/** A shorter value, such as 'on' or '80', would match parts of most messages, and so give itself away. */
const shortestLength = 4;
/** A shorter value is hidden only where it stands alone: 'user' is no part of 'users'. */
const wordLength = 8;
/** Programs cut long values. A part of this length from the beginning is hidden too. */
const headLength = 16;

/**
 * Replaces these values by '***' in a text from a program that was given them: a runtime, a driver, a webhook. Finds a value also
 * quoted, in a URL, in base64, line by line, and cut at its end.
 */
export function hideSecrets(text: string, values: Iterable<string>): string {
  if (text === '') return text;
  const isHidden = new Uint8Array(text.length);
  for (const form of new Set([...values].flatMap(formsOf))) {
    const head = form.slice(0, headLength);
    for (let start = text.indexOf(head); start >= 0; ) {
      let end = start + head.length;
      while (end < text.length && text[end] === form[end - start]) end++;
      const isInWord = isLetter(text[start - 1]) || isLetter(text[end]);
      if (form.length >= wordLength || !isInWord) isHidden.fill(1, start, end);
      start = text.indexOf(head, end);
    }
  }
  let shown = '';
  for (let i = 0; i < text.length; i++) shown += isHidden[i] ? (isHidden[i - 1] ? '' : '***') : text[i];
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

function formsOf(value: string): readonly string[] {
  if (value.length < shortestLength) return [];
  // Each program spells control characters and invalid bytes in its own way.
  const parts = new Set([value, ...value.split(/[\p{Cc}\ufffd]/u).map((line) => line.trim())]);
  const quoted = (part: string): string => JSON.stringify(part).slice(1, -1);
  const inUrl = (part: string): string => encodeURIComponent(part.replace(/\p{Cs}/gu, ''));
  return [...[...parts].flatMap((part) => [part, quoted(part), inUrl(part)]), toBase64(utf8(value))].filter(
    (form) => form.length >= shortestLength,
  );
}
