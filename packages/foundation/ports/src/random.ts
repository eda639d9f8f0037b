/** A source of random numbers. It is seeded in simulations, so code must not use any other source. */
export interface Random {
  /** Uniform in [0, 1). */
  float(): number;
  /** Uniform bytes. In production they come from the operating system and are suitable for secrets. */
  bytes(length: number): Uint8Array<ArrayBuffer>;
}

const hexDigits = '0123456789abcdef';
/** The position of each byte's digits in a UUID. */
const uuidPlaces = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
const uuidCodes = Array.from({ length: 36 }, () => '-'.charCodeAt(0));

/** A random (version 4) UUID, as used for object UIDs. */
export function randomUuid(random: Random): string {
  const bytes = random.bytes(16);
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    const place = uuidPlaces[at] as number;
    uuidCodes[place] = hexDigits.charCodeAt(byte >> 4);
    uuidCodes[place + 1] = hexDigits.charCodeAt(byte & 15);
  }
  return String.fromCharCode(...uuidCodes);
}

// The alphabet of Kubernetes' generated names. It has no vowels, so no words appear, and no characters that look alike.
const nameAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

/** The random suffix of a generated name: `length` characters that are valid in a DNS label. */
export function randomSuffix(random: Random, length = 5): string {
  let text = '';
  for (let i = 0; i < length; i++) text += nameAlphabet.charAt(Math.floor(random.float() * nameAlphabet.length));
  return text;
}
