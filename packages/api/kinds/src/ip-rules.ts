import type { FieldPath, TextRule } from '@trireme/api-machinery';
import { cidrContains, formatCidr, formatIp, type IpAddress, isCidr, parseCidr, parseIp } from '@trireme/base';

/** Some programs read a number with a leading zero as octal, so such texts are refused with an error of their own. */
const withoutLeadingZeros = (text: string): string => text.replace(/(?<=^|[./])0+(?=\d)/g, '');

/** '::ffff:10.9.8.7': some programs treat it as an IPv4 address, others do not. */
const isMapped = ({ value, bits }: IpAddress): boolean => bits === 128 && value >> 32n === 0xffffn;

/** True if any program reads the text as an address. */
export const looksLikeIp = (text: string): boolean => parseIp(withoutLeadingZeros(text)) !== undefined;

export const ipErrors: TextRule = (text) => {
  if (parseIp(text)) return [];
  if (looksLikeIp(text)) return ['must not have leading 0s'];
  return ['must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'];
};

const cidrErrors: TextRule = (text) => {
  if (isCidr(text)) return [];
  if (isCidr(withoutLeadingZeros(text))) return ['must not have leading 0s in IP or prefix length'];
  return ['must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'];
};

/** As `ipErrors`, and every program must read the text as the same address. */
export const strictIpErrors: TextRule = (text) => {
  const address = parseIp(text);
  return address && isMapped(address) ? ['must not be an IPv4-mapped IPv6 address'] : ipErrors(text);
};

/** As `cidrErrors`, and every program must read the text as the same range. */
export const strictCidrErrors: TextRule = (text) => {
  if (!isCidr(text)) return cidrErrors(text);
  const address = parseIp(text.slice(0, text.indexOf('/')));
  if (address && isMapped(address)) return ['must not have an IPv4-mapped IPv6 address'];
  return address?.value === parseCidr(text).base ? [] : ['must not have bits set beyond the prefix length'];
};

export const canonicalIpErrors: TextRule = (text) => {
  const errors = strictIpErrors(text);
  const canonical = shortestIp(text);
  return errors.length > 0 || canonical === text ? errors : [`must be in canonical form ("${canonical}")`];
};

export const canonicalCidrErrors: TextRule = (text) => {
  const errors = strictCidrErrors(text);
  if (errors.length > 0) return errors;
  const canonical = formatCidr(parseCidr(text));
  return canonical === text ? [] : [`must be in canonical form ("${canonical}")`];
};

/** An address with the length of its network's prefix: '10.9.8.7/24'. */
export const interfaceAddressErrors: TextRule = (text) => {
  if (!isCidr(text)) return ['must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)'];
  const [ip = '', length = ''] = text.split('/');
  if (strictIpErrors(ip).length > 0) return strictIpErrors(ip);
  const canonical = `${shortestIp(ip)}/${Number(length)}`;
  return canonical === text ? [] : [`must be in canonical form ("${canonical}")`];
};

function shortestIp(text: string): string {
  const address = parseIp(text);
  return address ? formatIp(address) : text;
}

/** Warns about an IPv6 address that is not in its shortest form. */
export function* ipWarnings(path: FieldPath, text: string): Iterable<string> {
  const canonical = shortestIp(text);
  if (canonical !== text)
    yield `${path}: IPv6 address "${text}" should be in RFC 5952 canonical format ("${canonical}")`;
}

/** As `ipWarnings`, for a range. */
export function* cidrWarnings(path: FieldPath, text: string): Iterable<string> {
  if (strictCidrErrors(text).length > 0) return;
  const canonical = formatCidr(parseCidr(text));
  if (canonical !== text) {
    yield `${path}: IPv6 CIDR value "${text}" should be in RFC 5952 canonical format ("${canonical}")`;
  }
}

const specialRanges = [
  ['loopback range (127.0.0.0/8, ::1/128)', ['127.0.0.0/8', '::1/128']],
  ['link-local range (169.254.0.0/16, fe80::/10)', ['169.254.0.0/16', 'fe80::/10']],
  ['link-local multicast range (224.0.0.0/24, ff02::/10)', ['224.0.0.0/24', 'ff02::/16']],
] as const;
const ranges = specialRanges.map(([name, cidrs]) => ({ name, cidrs: cidrs.map(parseCidr) }));

/** Endpoints cannot have addresses that mean something else on every machine. */
export const specialIpErrors: TextRule = (text) => {
  const address = parseIp(text);
  if (!address) return [];
  if (address.value === 0n) return [`may not be unspecified (${text})`];
  const range = ranges.find(({ cidrs }) => cidrs.some((cidr) => cidrContains(cidr, address)));
  return range ? [`may not be in the ${range.name}`] : [];
};
