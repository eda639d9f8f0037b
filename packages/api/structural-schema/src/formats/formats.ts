import { getOwn, isCidr, isIpv4, isIpv6 } from '@trireme/base';
import { parseDateFormat, parseDateTimeFormat, parseDurationFormat } from '@trireme/cel';
import { isEmail, isHostname, isRequestUri } from './internet.ts';

const separators = /[\s-]+/g;

const cardNumbers = [
  '4\\d{12}(?:\\d{3})?',
  '5[1-5]\\d{14}',
  '6(?:011|5\\d\\d)\\d{12}',
  '3[47]\\d{13}',
  '3(?:0[0-5]|[68]\\d)\\d{11}',
  '(?:2131|1800|35\\d{3})\\d{11}',
];
const cardNumber = new RegExp(`^(?:${cardNumbers.join('|')})$`);

type Format = (text: string) => boolean;

const matching =
  (pattern: RegExp): Format =>
  (text) =>
    pattern.test(text);

const uuid = (version: string): Format =>
  matching(new RegExp(`^[0-9a-f]{8}-?[0-9a-f]{4}-?${version}-?[0-9a-f]{12}$`, 'i'));

const colorPart = '(?:0|[1-9]\\d?|1\\d\\d?|2[0-4]\\d|25[0-5])';
const shortName = '[a-z0-9](?:[-a-z0-9]*[a-z0-9])?';
const shortNameForm = new RegExp(`^${shortName}$`);
const longNameForm = new RegExp(`^${shortName}(?:\\.${shortName})*$`);
/** 6, 8 or 20 bytes, as 'aa:bb:...', 'aa-bb-...' or 'aabb.ccdd. ...'. */
const macForms = [6, 8, 20].flatMap((bytes) => [
  ...[':', '-'].map((separator) => `[0-9a-f]{2}(?:${separator}[0-9a-f]{2}){${bytes - 1}}`),
  `[0-9a-f]{4}(?:\\.[0-9a-f]{4}){${bytes / 2 - 1}}`,
]);

/** The formats of strings that upstream checks, without the dashes in their names. It ignores all others. */
const formats: Readonly<Record<string, Format>> = {
  bsonobjectid: matching(/^[0-9a-f]{24}$/i),
  byte: matching(/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})$/),
  cidr: isCidr,
  creditcard: isCreditCard,
  date: (text) => parseDateFormat(text) !== undefined,
  datetime: (text) => parseDateTimeFormat(text) !== undefined,
  duration: (text) => parseDurationFormat(text) !== undefined,
  email: isEmail,
  hexcolor: matching(/^#?(?:[0-9a-f]{3}|[0-9a-f]{6})$/i),
  hostname: isHostname,
  ipv4: isIpv4,
  ipv6: isIpv6,
  isbn: (text) => isIsbn10(text) || isIsbn13(text),
  isbn10: isIsbn10,
  isbn13: isIsbn13,
  k8slongname: (text) => text.length <= 253 && longNameForm.test(text),
  k8sshortname: (text) => text.length <= 63 && shortNameForm.test(text),
  mac: matching(new RegExp(`^(?:${macForms.join('|')})$`, 'i')),
  password: () => true,
  rgbcolor: matching(new RegExp(`^rgb\\(\\s*${colorPart}\\s*,\\s*${colorPart}\\s*,\\s*${colorPart}\\s*\\)$`)),
  ssn: matching(/^\d{3}[- ]?\d{2}[- ]?\d{4}$/),
  uri: isRequestUri,
  uuid: uuid('[0-9a-f]{4}-?[0-9a-f]{4}'),
  uuid3: uuid('3[0-9a-f]{3}-?[0-9a-f]{4}'),
  uuid4: uuid('4[0-9a-f]{3}-?[89ab][0-9a-f]{3}'),
  uuid5: uuid('5[0-9a-f]{3}-?[89ab][0-9a-f]{3}'),
};

const numberFormats: Readonly<Record<string, readonly string[]>> = {
  integer: ['int32', 'int64'],
  number: ['float', 'double'],
};

/** The check of a string format. Undefined if upstream does not know the format. */
export function formatCheck(format: string): Format | undefined {
  const name = format.replaceAll('-', '');
  return getOwn(formats, name);
}

/** True if the format has a meaning for values of the type. `type` is '' if the schema allows several types. */
export function isKnownFormat(type: string, format: string): boolean {
  if (type === '' || type === 'string') return formatCheck(format) !== undefined;
  return getOwn(numberFormats, type)?.includes(format) === true;
}

function isIsbn10(text: string): boolean {
  const digits = text.replaceAll(separators, '');
  if (!/^\d{9}[\dX]$/.test(digits)) return false;
  const sum = [...digits].reduce((total, digit, i) => total + (i + 1) * (digit === 'X' ? 10 : Number(digit)), 0);
  return sum % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = text.replaceAll(separators, '');
  if (!/^\d{13}$/.test(digits)) return false;
  return [...digits].reduce((total, digit, i) => total + (i % 2 === 0 ? 1 : 3) * Number(digit), 0) % 10 === 0;
}

/** Checks the issuer's prefix and the Luhn digit. Ignores everything but digits. */
function isCreditCard(text: string): boolean {
  const digits = text.replaceAll(/\D/g, '');
  if (!cardNumber.test(digits)) return false;
  const sum = [...digits].reverse().reduce((total, digit, i) => {
    const weighted = Number(digit) * (i % 2 === 0 ? 1 : 2);
    return total + (weighted > 9 ? weighted - 9 : weighted);
  }, 0);
  return sum % 10 === 0;
}
