/** A parser and the properties that hold for all of its inputs. */
export interface FuzzTarget {
  /** Valid inputs, from which the fuzzer starts. */
  seeds(): readonly Uint8Array[] | Promise<readonly Uint8Array[]>;
  /** Words of the format, which the fuzzer inserts. */
  readonly words?: readonly string[];
  /** `check` returns a promise. That costs two changes of thread for each input. */
  readonly isAsync?: boolean;
  /** Throws if a property does not hold. Returns true if the parser accepted the input. */
  check(input: Buffer): boolean | Promise<boolean>;
}

/** Returns undefined if `parse` throws one of the declared errors. Any other error is a finding. */
export function unlessRefused<T>(
  declared: readonly (abstract new (...args: never[]) => Error)[],
  parse: () => T,
): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (declared.some((type) => error instanceof type)) return undefined;
    throw error;
  }
}

/** Splits the bytes into pieces of different sizes, which depend only on the length. */
export function piecesOf(bytes: Buffer): readonly Buffer[] {
  const pieces: Buffer[] = [];
  const largest = 2 + (bytes.length % 7) + (bytes.length >> 5);
  for (let at = 0, size = 1; at < bytes.length; at += size, size = 1 + ((size * 5 + at) % largest))
    pieces.push(bytes.subarray(at, at + size));
  return pieces;
}

const maxExpandedCharacters = 100_000;

/**
 * Reads an input as a text in which `«3 piece»` stands for 4³ pieces, each with its number in place of `§`. Mutations alone
 * never reach the depths and counts that exhaust the stack or take quadratic time.
 */
export function expandedText(input: Buffer): string {
  let room = maxExpandedCharacters;
  return input.toString().replaceAll(/«([1-7]) ([^«»]+)»/g, (_, power: string, piece: string) => {
    const pieces: string[] = [];
    for (let i = 0; i < 4 ** Number(power) && room > 0; i++) {
      pieces.push(piece.replaceAll('§', String(i)));
      room -= pieces[i]?.length ?? 0;
    }
    return pieces.join('');
  });
}

/** Names that every JavaScript object has, and the marks of `expandedText`. */
export const textWords: readonly string[] = ['__proto__', 'constructor', 'toString', 'valueOf', '«2 ', '«6 ', '§', '»'];
