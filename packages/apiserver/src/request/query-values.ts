import { goQuote, statusErrors } from '@trireme/api-machinery';

/** Parses a boolean as upstream does: 'watch' alone means true. */
export function isTrue(text: string | null): boolean {
  return text !== null && text !== '0' && text.toLowerCase() !== 'false';
}

/** Parses an integer. Throws 400 for other text. */
export function wholeNumber(text: string): number {
  if (/^[+-]?\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
  throw statusErrors.badRequest(`strconv.ParseInt: parsing ${goQuote(text)}: invalid syntax`);
}
