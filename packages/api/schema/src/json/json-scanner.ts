import { CodedError, getOwn } from '@trireme/base';
import { ReportLimit } from '../report-limit.ts';
import type { JsonPath } from './json-path.ts';
import { quoteGoCharacter } from './quote.ts';

/** Text that is not JSON. The message is that of Go's decoder, which clients show and match. */
export class JsonSyntaxError extends CodedError<'bad-json'> {
  override readonly name = 'JsonSyntaxError';

  constructor(message: string) {
    super('bad-json', message);
  }
}

/**
 * A slow JSON reader that reports syntax errors in the words of Go's decoder, and finds repeated keys. It runs only if
 * the engine's own parser has failed, or if a repeated key is known to exist.
 */
export function scanJson(text: string, maxDepth: number): readonly JsonPath[] {
  const scanner = new Scanner(text, maxDepth);
  scanner.value('looking for beginning of value');
  scanner.end();
  return scanner.duplicates;
}

const literals: Readonly<Record<string, string>> = { t: 'true', f: 'false', n: 'null' };

class Scanner {
  readonly duplicates: JsonPath[] = [];
  private readonly limit = new ReportLimit();
  private readonly path: (string | number)[] = [];
  private at = 0;
  private depth = 0;
  private readonly text: string;
  private readonly maxDepth: number;

  constructor(text: string, maxDepth: number) {
    this.text = text;
    this.maxDepth = maxDepth;
  }

  value(expectation: string): void {
    const character = this.skipSpace();
    if (character === '{') this.object();
    else if (character === '[') this.array();
    else if (character === '"') this.string();
    else if (/[-0-9]/.test(character)) this.number();
    else if (Object.hasOwn(literals, character)) this.literal(getOwn(literals, character) as string);
    else this.refuse(expectation);
  }

  end(): void {
    if (this.skipSpace() !== '') this.refuse('after top-level value');
  }

  private object(): void {
    this.enter();
    const seen = new Set<string>();
    let next = this.skipSpace();
    while (next !== '}') {
      if (next !== '"') this.refuse('looking for beginning of object key string');
      const key = this.string();
      if (seen.has(key)) this.repeated(key);
      seen.add(key);
      if (this.skipSpace() !== ':') this.refuse('after object key');
      this.at++;
      this.child(key);
      next = this.skipSpace();
      if (next === ',') {
        this.at++;
        next = this.skipSpace();
        if (next === '}') this.refuse('looking for beginning of object key string');
      } else if (next !== '}') this.refuse('after object key:value pair');
    }
    this.leave();
  }

  private array(): void {
    this.enter();
    let next = this.skipSpace();
    for (let index = 0; next !== ']'; index++) {
      this.child(index);
      next = this.skipSpace();
      if (next === ',') {
        this.at++;
        next = this.skipSpace();
        if (next === ']') this.refuse('looking for beginning of value');
      } else if (next !== ']') this.refuse('after array element');
    }
    this.leave();
  }

  private child(step: string | number): void {
    this.path.push(step);
    this.value('looking for beginning of value');
    this.path.pop();
  }

  private repeated(key: string): void {
    if (this.limit.isReached) return;
    const path = [...this.path, key];
    this.limit.count(path);
    this.duplicates.push(path);
  }

  private enter(): void {
    if (++this.depth > this.maxDepth) this.refuse('exceeded max depth');
    this.at++;
  }

  private leave(): void {
    this.depth--;
    this.at++;
  }

  private string(): string {
    const start = this.at++;
    for (;;) {
      const character = this.text.charAt(this.at);
      if (character === '' || character < ' ') this.refuse('in string literal');
      this.at++;
      if (character === '"') return JSON.parse(this.text.slice(start, this.at)) as string;
      if (character === '\\') this.escape();
    }
  }

  private escape(): void {
    const character = this.text.charAt(this.at);
    if (character === '' || !'"\\/bfnrtu'.includes(character)) this.refuse('in string escape code');
    this.at++;
    if (character !== 'u') return;
    for (let i = 0; i < 4; i++, this.at++) {
      if (!/[0-9a-fA-F]/.test(this.text.charAt(this.at))) this.refuse('in \\u hexadecimal character escape');
    }
  }

  private number(): void {
    if (this.text.charAt(this.at) === '-') this.at++;
    if (this.text.charAt(this.at) === '0') this.at++;
    else this.digits('in numeric literal');
    if (this.text.charAt(this.at) === '.') {
      this.at++;
      this.digits('after decimal point in numeric literal');
    }
    if (/[eE]/.test(this.text.charAt(this.at))) {
      this.at++;
      if (/[+-]/.test(this.text.charAt(this.at))) this.at++;
      this.digits('in exponent of numeric literal');
    }
  }

  private digits(expectation: string): void {
    if (!/[0-9]/.test(this.text.charAt(this.at))) this.refuse(expectation);
    while (/[0-9]/.test(this.text.charAt(this.at))) this.at++;
  }

  private literal(word: string): void {
    for (const letter of word) {
      if (this.text.charAt(this.at) !== letter) this.refuse(`in literal ${word} (expecting '${letter}')`);
      this.at++;
    }
  }

  private skipSpace(): string {
    while (/[ \t\r\n]/.test(this.text.charAt(this.at))) this.at++;
    return this.text.charAt(this.at);
  }

  private refuse(where: string): never {
    const point = this.text.codePointAt(this.at);
    if (point === undefined) throw new JsonSyntaxError('unexpected end of JSON input');
    throw new JsonSyntaxError(`invalid character ${quoteGoCharacter(String.fromCodePoint(point))} ${where}`);
  }
}
