/**
 * The notation of a quantity. It is printed as it was written: 'DecimalSI' 500m, 'BinarySI' 64Mi, 'DecimalExponent'
 * 1e3.
 */
export type QuantityFormat = 'DecimalSI' | 'BinarySI' | 'DecimalExponent';

const wrongFormat = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const wrongSuffix = "unable to parse quantity's suffix";

/** The lookahead keeps the exponent from trying the digits of the number, which would take quadratic time. */
const form = /^([+-]?)([0-9]*)(?:\.([0-9]*))?(?![0-9])([eEinumkKMGTP]*)([-+]?[0-9]*)$/;

export interface QuantitySuffix {
  readonly base: 2 | 10;
  readonly exponent: number;
  readonly format: QuantityFormat;
}

const suffixes: ReadonlyMap<string, QuantitySuffix> = new Map<string, QuantitySuffix>([
  ...['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'].map((text, i): [string, QuantitySuffix] => [
    text,
    { base: 2, exponent: 10 * (i + 1), format: 'BinarySI' },
  ]),
  ...['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'].map((text, i): [string, QuantitySuffix] => [
    text,
    { base: 10, exponent: 3 * (i - 3), format: 'DecimalSI' },
  ]),
]);

function suffixOf(text: string): QuantitySuffix | undefined {
  const known = suffixes.get(text);
  if (known) return known;
  const exponent = /^[eE]([+-]?\d+)$/.exec(text)?.[1];
  return exponent === undefined ? undefined : { base: 10, exponent: Number(exponent), format: 'DecimalExponent' };
}

/** The parts of a quantity's text. As upstream, '-' and '.' are zero. */
export interface QuantityText {
  readonly negative: boolean;
  /** Without leading zeros; '0' if there are no digits. */
  readonly whole: string;
  readonly fraction: string;
  readonly suffix: QuantitySuffix;
}

/** The parts of a text such as '100m', '1.5Gi' or '2e3'; for any other text, upstream's error message. */
export function splitQuantity(text: string): QuantityText | string {
  const match = text === '' ? null : form.exec(text);
  if (!match) return wrongFormat;
  const [, sign = '', digits = '', fraction = '', letters = '', exponent = ''] = match;
  const suffix = suffixOf(letters + exponent);
  if (!suffix) return wrongSuffix;
  return { negative: sign === '-', whole: digits.replace(/^0+/, '') || '0', fraction, suffix };
}
