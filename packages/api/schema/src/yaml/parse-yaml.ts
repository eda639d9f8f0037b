import { type Bytes, fromBase64, fromUtf8, isJsonObject, type JsonValue } from '@trireme/base';
import { type Alias, type Document, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, type Scalar } from 'yaml';
import { exactInteger } from '../json/exact-json.ts';
import type { JsonPath } from '../json/json-path.ts';
import { maxJsonDepth, type ParsedJson, parseJson } from '../json/parse-json.ts';
import { quoteGo } from '../json/quote.ts';
import { ReportLimit } from '../report-limit.ts';
import { composeDocuments, yamlProblemOf } from './compose-documents.ts';
import { checkYamlCharacters, readYamlText } from './read-text.ts';
import { YamlSyntaxError } from './yaml-syntax-error.ts';

const words = new Map<string, boolean | null>();
for (const word of ['', '~', 'null', 'Null', 'NULL']) words.set(word, null);
for (const word of ['y', 'Y', 'yes', 'Yes', 'YES', 'true', 'True', 'TRUE', 'on', 'On', 'ON']) words.set(word, true);
for (const word of ['n', 'N', 'no', 'No', 'NO', 'false', 'False', 'FALSE', 'off', 'Off', 'OFF']) words.set(word, false);

const integer = /^[-+]?(?:0|[1-9]\d*|0x[0-9a-f]+|0o?[0-7]+|0b[01]+)$/i;
const float = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;

/** Limits the nodes that aliases expand to: without a limit, a small text could exhaust the memory. */
const maxAliasedValues = 100_000;
/** An aliased text counts as one more value for this many characters. */
const charactersPerValue = 100;
/** About 25,000 lines of keys and values, in less than a second. A request is parsed on the thread that carries Raft. */
const maxRequestTokens = 200_000;
/** A longer number is beyond the range of a float, and stays text. */
const maxDigits = 308;

export interface ParsedYaml extends ParsedJson {
  /** Repeated keys in the words of Go's parser: 'line 3: key "a" already set in map'. */
  readonly repeatedKeys: readonly string[];
}

/**
 * Parses the first document of a YAML text, as upstream reads a request body. Throws `YamlSyntaxError`. Tries JSON
 * first, which is a hundred times faster: JSON is YAML, and most clients send it as `apply-patch+yaml`.
 */
export function parseYaml(input: Bytes | string): ParsedYaml {
  const text = readYamlText(input);
  const json = text.startsWith('{') ? tryJson(text) : undefined;
  if (json?.duplicates.length === 0) return { ...json, repeatedKeys: [] };
  const [first = { value: null, duplicates: [], repeatedKeys: [] }] = parseDocuments(text, {
    keepsEnd: true,
    maxTokens: maxRequestTokens,
  });
  return withoutLine(first);
}

function tryJson(text: string): ParsedJson | undefined {
  try {
    return parseJson(text, { findDuplicates: true });
  } catch {
    return undefined;
  }
}

/** Parses every document of a YAML text. Leaves out empty documents. */
export function parseYamlDocuments(input: Bytes | string): readonly ParsedYaml[] {
  return parseDocuments(readYamlText(input), { keepsEnd: false }).map(withoutLine);
}

function withoutLine({ value, duplicates, repeatedKeys }: ParsedYaml): ParsedYaml {
  return { value, duplicates, repeatedKeys };
}

export interface PlacedYaml extends ParsedYaml {
  /** The line in which the value begins. */
  readonly line: number;
}

export interface DocumentOptions {
  /** If the input ends without a newline, so does a block of text at its end. kubectl always adds one. */
  readonly keepsEnd: boolean;
  /** The number of the text's first line in its file. Default 1. */
  readonly firstLine?: number;
  readonly maxTokens?: number;
  /** Returns the reason to refuse a key or a value. */
  readonly checkScalar?: ((text: string, isPlainKey: boolean) => string | undefined) | undefined;
}

export function parseDocuments(text: string, options: DocumentOptions): readonly PlacedYaml[] {
  const { keepsEnd, firstLine = 1, checkScalar } = options;
  checkYamlCharacters(text, firstLine);
  const lineCounter = new LineCounter();
  const lineAt = (offset: number): number => firstLine - 1 + lineCounter.linePos(offset).line;
  const openEnd = keepsEnd && !text.endsWith('\n') ? text.length : Number.POSITIVE_INFINITY;
  const parsed: PlacedYaml[] = [];
  for (const document of composeDocuments(text, lineCounter, options.maxTokens)) {
    const [error] = document.errors;
    if (error) {
      const line = lineAt(error.pos[0]);
      const problem = yamlProblemOf(error);
      throw new YamlSyntaxError(`line ${line}: ${problem}`, { problem, line });
    }
    const result = new Conversion(document, { lineAt, openEnd, checkScalar }).result();
    if (result.value !== null) parsed.push(result);
  }
  return parsed;
}

interface Source {
  readonly lineAt: (offset: number) => number;
  /** A block of text that reaches this offset has no final newline. */
  readonly openEnd: number;
  readonly checkScalar: DocumentOptions['checkScalar'];
}

class Conversion {
  private readonly duplicates: JsonPath[] = [];
  private readonly path: (string | number)[] = [];
  private readonly repeatedKeys: string[] = [];
  private readonly limit = new ReportLimit();
  private readonly document: Document.Parsed;
  private readonly source: Source;
  /** The value of each anchor so far. A later anchor of the same name replaces it. */
  private readonly anchors = new Map<string, Node>();
  private readonly expanding = new Set<string>();
  private aliasedValues = 0;

  constructor(document: Document.Parsed, source: Source) {
    this.document = document;
    this.source = source;
  }

  result(): PlacedYaml {
    const value = this.convert(this.document.contents);
    return {
      value,
      duplicates: this.duplicates,
      repeatedKeys: this.repeatedKeys,
      line: this.lineOf(this.document.contents),
    };
  }

  private lineOf(node: unknown): number {
    return this.source.lineAt((node as Node | null)?.range?.[0] ?? 0);
  }

  private errorAt(node: unknown, problem: string): YamlSyntaxError {
    return new YamlSyntaxError(problem, { problem, line: this.lineOf(node) });
  }

  private convert(node: unknown, isKey = false): JsonValue {
    if (this.expanding.size > 0) {
      this.aliasedValues += 1 + (isScalar(node) ? Math.floor(String(node.value).length / charactersPerValue) : 0);
      if (this.aliasedValues > maxAliasedValues) throw this.errorAt(node, 'document contains excessive aliasing');
    }
    if (this.path.length > maxJsonDepth) throw this.errorAt(node, 'exceeded max depth');
    if (isAlias(node)) return this.expand(node);
    if ((isScalar(node) || isSeq(node) || isMap(node)) && node.anchor !== undefined)
      this.anchors.set(node.anchor, node);
    if (isScalar(node)) return this.scalarValue(node, isKey);
    if (isSeq(node)) {
      return node.items.map((item, index) => {
        this.path.push(index);
        const value = this.convert(item);
        this.path.pop();
        return value;
      });
    }
    return isMap(node) ? this.convertMap(node.items) : null;
  }

  private expand(alias: Alias): JsonValue {
    const anchor = alias.source;
    const target = this.anchors.get(anchor);
    // The name may be a password.
    if (!target) throw this.errorAt(alias, 'unknown anchor referenced: put a text that begins with * in quotes');
    if (this.expanding.has(anchor)) throw this.errorAt(alias, `anchor '${anchor}' value contains itself`);
    this.expanding.add(anchor);
    const value = this.convert(target);
    this.expanding.delete(anchor);
    return value;
  }

  private convertMap(pairs: readonly { readonly key: unknown; readonly value: unknown }[]): JsonValue {
    const entries = new Map<string, JsonValue>();
    const named = new Set<string>();
    for (const { key: keyNode, value: valueNode } of pairs) {
      const key = this.keyOf(keyNode);
      if (key === '<<' && (isPlain(keyNode) || (keyNode as Node).tag === 'tag:yaml.org,2002:merge')) {
        const merged = mergedEntries(this.convert(valueNode));
        if (!merged) throw this.errorAt(keyNode, 'map merge requires map or sequence of maps as the value');
        for (const [name, value] of merged) entries.set(name, value);
        continue;
      }
      this.path.push(key);
      entries.set(key, this.convert(valueNode));
      if (named.has(key)) this.reportRepeated(key, keyNode, valueNode);
      named.add(key);
      this.path.pop();
    }
    // `fromEntries` defines keys, so that a key '__proto__' is an ordinary one.
    return Object.fromEntries(entries);
  }

  private keyOf(node: unknown): string {
    const value = this.convert(node, true);
    if (typeof value === 'object' && value !== null) throw this.errorAt(node, 'invalid map key: a list or a map');
    return String(value);
  }

  private reportRepeated(key: string, keyNode: unknown, valueNode: unknown): void {
    if (this.limit.isReached) return;
    this.limit.count(this.path);
    this.duplicates.push([...this.path]);
    const shown = typeof this.convert(keyNode) === 'string' ? quoteGo(key) : key;
    this.repeatedKeys.push(`line ${this.lineOf(valueNode ?? keyNode)}: key ${shown} already set in map`);
  }

  private scalarValue(node: Scalar, isKey: boolean): JsonValue {
    const given = node.value === null || node.value === undefined ? '' : String(node.value);
    const problem = this.source.checkScalar?.(given, isKey && isPlain(node));
    if (problem) throw this.errorAt(node, problem);
    const isCut = node.type?.startsWith('BLOCK') && (node.range?.[1] ?? 0) >= this.source.openEnd;
    const text = isCut ? given.replace(/\n$/, '') : given;
    const tag = node.tag?.replace('tag:yaml.org,2002:', '!!');
    if (tag === undefined) return node.type === 'PLAIN' || node.type === undefined ? resolvePlain(text) : text;
    if (tag === '!!binary') {
      const bytes = fromBase64(text.replaceAll(' ', ''));
      if (!bytes) throw this.errorAt(node, '!!binary value contains invalid base64 data');
      return fromUtf8(bytes);
    }
    const value = resolvePlain(text);
    return tag === '!!float' || tag === '!!int' || tag === '!!bool' || tag === '!!null' ? value : text;
  }
}

/** The entries that `<<` merges into a map, in the order of assignment: the first of several maps has precedence. */
function mergedEntries(value: JsonValue): readonly (readonly [string, JsonValue])[] | undefined {
  const sources = Array.isArray(value) ? (value as readonly JsonValue[]).toReversed() : [value];
  if (!sources.every(isJsonObject)) return undefined;
  return sources.flatMap((source) => Object.entries(source) as [string, JsonValue][]);
}

function isPlain(node: unknown): boolean {
  return isScalar(node) && node.type === 'PLAIN' && node.tag === undefined;
}

/**
 * The value of an unquoted word in the YAML that Kubernetes reads. It has the booleans and octal numbers of YAML 1.1,
 * but neither its base-60 numbers ('22:22' is text) nor its dates.
 */
function resolvePlain(text: string): JsonValue {
  const word = words.get(text);
  if (word !== undefined) return word;
  const first = text.charCodeAt(0);
  if (first > 57 || first < 43) return text;
  const digits = text.replaceAll('_', '');
  if (digits.length <= maxDigits && integer.test(digits)) return parseInteger(digits);
  return float.test(digits) && Number.isFinite(Number(digits)) ? Number(digits) : text;
}

function parseInteger(text: string): number {
  const negative = text.startsWith('-');
  const digits = text.replace(/^[-+]/, '');
  // In YAML 1.1 a leading zero makes a number octal. JavaScript writes 0o.
  const value = BigInt(/^0[0-7]+$/.test(digits) ? `0o${digits}` : digits);
  return exactInteger(negative ? -value : value);
}
