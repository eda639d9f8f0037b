import { goQuote } from '@trireme/api-machinery';
import { getOwn, parseIp } from '@trireme/base';

/** Whether this is an IPv6 address with a zone, such as fe80::1%eth0. */
export function hasZone(text: string): boolean {
  const [address = '', zone] = text.split(/%(.*)/s);
  return Boolean(zone) && parseIp(address)?.bits === 128;
}

const at = (rest: string): string => ` (at ${goQuote(rest)})`;

function ipv4Problem(text: string): string {
  let digits = '';
  let dots = 0;
  for (let index = 0; index < text.length; index++) {
    const char = text.charAt(index);
    if (/\d/.test(char)) {
      if (digits === '0') return 'IPv4 field has octet with leading zero';
      digits += char;
      if (Number(digits) > 255) return 'IPv4 field has value >255';
    } else if (char === '.') {
      if (digits === '' || index === text.length - 1) {
        return `IPv4 field must have at least one digit${at(text.slice(index))}`;
      }
      if (dots === 3) return 'IPv4 address too long';
      dots++;
      digits = '';
    } else {
      return `unexpected character${at(text.slice(index))}`;
    }
  }
  return 'IPv4 address too short';
}

function ipv6Problem(text: string): string {
  let rest = text;
  let fields = 0;
  let isShortened = rest.startsWith('::');
  if (isShortened) rest = rest.slice(2);
  while (rest !== '' && fields < 8) {
    const digits = /^[\da-f]*/i.exec(rest)?.[0].length ?? 0;
    if (digits > 4) return `each group must have 4 or less digits${at(rest)}`;
    if (digits === 0) return `each colon-separated field must have at least one digit${at(rest)}`;
    if (rest[digits] === '.') {
      if (!isShortened && fields !== 6) {
        return `embedded IPv4 address must replace the final 2 fields of the address${at(rest)}`;
      }
      if (fields > 6) return `too many hex fields to fit an embedded IPv4 at the end of the address${at(rest)}`;
      if (!parseIp(rest)) return ipv4Problem(rest);
      rest = '';
      break;
    }
    fields++;
    rest = rest.slice(digits);
    if (rest === '') break;
    if (!rest.startsWith(':')) return `unexpected character, want colon${at(rest)}`;
    if (rest === ':') return `colon must be followed by more characters${at(rest)}`;
    rest = rest.slice(1);
    if (rest.startsWith(':')) {
      if (isShortened) return `multiple :: in address${at(rest)}`;
      isShortened = true;
      rest = rest.slice(1);
    }
  }
  if (rest !== '') return `trailing garbage after address${at(rest)}`;
  return isShortened ? 'the :: must expand to at least one field of zeros' : 'address string too short';
}

/** Why Go's netip.ParseAddr refuses a text, in its words. */
export function ipProblem(text: string): string {
  const problems: Readonly<Record<string, (text: string) => string>> = {
    '.': ipv4Problem,
    ':': (address) =>
      address.endsWith('%') ? 'zone must be a non-empty string' : ipv6Problem(address.replace(/%.*/s, '')),
    '%': () => 'missing IPv6 address',
  };
  const problem = getOwn(problems, /[.:%]/.exec(text)?.[0] ?? '')?.(text) ?? 'unable to parse IP';
  return `ParseAddr(${goQuote(text)}): ${problem}`;
}

/** Why Go's netip.ParsePrefix refuses a text, in its words. */
export function prefixProblem(text: string): string {
  const [, address, bits] = /^(.*)\/(.*)$/s.exec(text) ?? [];
  let problem = "no '/'";
  if (address !== undefined && bits !== undefined) {
    if (hasZone(address)) problem = 'IPv6 zones cannot be present in a prefix';
    else if (!parseIp(address)) problem = ipProblem(address);
    else if (/^(?:\d|[1-9]\d{1,17})$/.test(bits)) problem = 'prefix length out of range';
    else problem = `bad bits after slash: ${goQuote(bits)}`;
  }
  return `netip.ParsePrefix(${goQuote(text)}): ${problem}`;
}
