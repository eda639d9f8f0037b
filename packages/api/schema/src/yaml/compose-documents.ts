import { Composer, type CST, type Document, Lexer, type LineCounter, Parser } from 'yaml';
import { YamlSyntaxError } from './yaml-syntax-error.ts';

const options = {
  schema: 'failsafe',
  resolveKnownTags: false,
  uniqueKeys: false,
  prettyErrors: false,
  logLevel: 'silent',
} as const;

/** Parses the documents of a YAML text, with their first errors. Allows any indentation within brackets and quotes. */
export function composeDocuments(
  text: string,
  lineCounter: LineCounter,
  maxTokens = Infinity,
): readonly Document.Parsed[] {
  lineCounter.addNewLine(0);
  const parser = new Parser(lineCounter.addNewLine);
  const composer = new Composer({ ...options, lineCounter });
  keepFirstError(composer as unknown as ComposerState);
  const tokens: CST.Token[] = [];
  let count = 0;
  for (const lexeme of lexemes(text)) {
    // A document takes the time of several tokens.
    count += lexeme === '---' || lexeme === '...' ? 10 : 1;
    if (count > maxTokens) throw new YamlSyntaxError(`the text has more than ${maxTokens} tokens: send it as JSON`);
    tokens.push(...parser.next(lexeme));
  }
  tokens.push(...parser.end());
  const firstError = tokens.find(({ type }) => type === 'error');
  return [...composer.compose(tokens.filter((token) => token.type !== 'error' || token === firstError))];
}

interface ComposerState {
  onError(source: unknown, code: string, message: string, isWarning?: boolean): void;
}

/** Each error costs a stack trace, and a text can have one for each character. */
function keepFirstError(composer: ComposerState): void {
  const { onError } = composer;
  let hasError = false;
  composer.onError = (source, code, message, isWarning) => {
    // Upstream needs no space between a closing quote or bracket and a comment.
    if (hasError || isWarning || message.startsWith('Comments must be separated')) return;
    onError(source, code, message);
    // Only now: the report of a full stack can overflow it again, and is then repeated one level higher.
    hasError = true;
  };
}

/** The library's messages that quote the text. The first group is the part before the quote. */
const quoting = [
  /^(Block scalar header includes extra characters|Not a YAML token|Not a valid tag|Could not resolve tag|Unresolved tag):/,
  /^(Unexpected \S+ token in YAML (?:stream|document)):/,
  /^(Invalid escape sequence|Unsupported YAML version|Verbatim tags aren't resolved)/,
];

/**
 * The message of a syntax error, without any of the text. The errors of manifests and of files with passwords go to logs and
 * events, and a password without quotes is a common cause.
 */
export function yamlProblemOf({ message }: { readonly message: string }): string {
  if (message.endsWith(' tag has no suffix')) return 'A tag has no suffix';
  return quoting.map((pattern) => pattern.exec(message)?.[1]).find(Boolean) ?? message;
}

/** The internal state of the lexer that this file changes. */
interface LexerState {
  /** A line with a smaller indentation ends the current value. */
  indentNext: number;
  readonly buffer: string;
  readonly pos: number;
  /** The offset at which a text continues after a line end, or -1 if it ends there. */
  continueScalar(offset: number): number;
}

/** The lexer emits this marker before each plain scalar. A bracket in that scalar is text, not structure. */
const scalarFollows = '\x1f';

/**
 * Splits YAML into tokens, with two leniencies of upstream's parser that the library lacks:
 * - Lines inside brackets or quotes may have any indentation.
 * - A lone dash inside brackets, as in `[-, a]`, is the string "-".
 */
function* lexemes(text: string): Generator<string> {
  const lexer = new Lexer();
  const state = lexer as unknown as LexerState;
  const continueScalar = state.continueScalar.bind(lexer);
  state.continueScalar = (offset) => {
    const { indentNext } = state;
    if (/["']/.test(state.buffer.charAt(state.pos))) state.indentNext = 0;
    const next = continueScalar(offset);
    state.indentNext = indentNext;
    return next;
  };
  let depth = 0;
  let isScalar = false;
  /** For `-,` the lexer emits a dash and then an empty scalar. This holds the dash, which replaces that scalar. */
  let carried = '';
  for (const lexeme of lexer.lex(text)) {
    if (!isScalar && (lexeme === '[' || lexeme === '{')) depth++;
    else if (!isScalar && (lexeme === ']' || lexeme === '}')) depth = Math.max(0, depth - 1);
    if (depth > 0) state.indentNext = 0;
    const next = !isScalar && depth > 0 && lexeme === '-' ? state.buffer.charAt(state.pos + 1) : '';
    if (isScalar) {
      yield carried + lexeme;
      carried = '';
    } else if (next === ',') carried = lexeme;
    else yield* next === ']' || next === '}' ? [scalarFollows, lexeme] : inYaml12(lexeme);
    isScalar = lexeme === scalarFollows;
  }
}

/**
 * Rewrites two forms that only upstream accepts: `*alias:` as a key, and `\'` in double quotes. The total length stays
 * the same, because the parser computes positions from the lengths of tokens.
 */
function inYaml12(lexeme: string): readonly string[] {
  if (lexeme.startsWith('*') && lexeme.endsWith(':')) return [lexeme.slice(0, -1), ':'];
  if (!lexeme.startsWith('"') || !lexeme.includes("\\'")) return [lexeme];
  const quoted = lexeme.replaceAll(/\\./g, (sequence) => (sequence === "\\'" ? "'" : sequence));
  return quoted === lexeme ? [lexeme] : [quoted, ' '.repeat(lexeme.length - quoted.length)];
}
