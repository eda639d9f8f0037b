import { reservedWords } from '../types/escape-name.ts';
import { type Expr, exceeds, type ListItem, type MapEntry, type StructField } from './expr.ts';
import type { Issue } from './issue.ts';
import { expandBind, findMacro, type MacroResult } from './macros.ts';
import { readLiteral } from './read-literal.ts';
import { ParsingStopped, TokenReader } from './token-reader.ts';
import { endOfInput, type Token } from './tokens.ts';

const maxDepth = 250;
/** Chains in parentheses add up, and later steps recurse. Leaves room for `maxDepth` nested macros. */
const maxLevels = 4 * maxDepth;
const maxCodePoints = 100_000;

type Rule = 'expression' | 'relation' | 'calculation' | 'member';

const relations = new Set(["'<'", "'<='", "'>='", "'>'", "'=='", "'!='", "'in'"]);
const products = new Set(["'*'", "'/'", "'%'"]);
const sums = new Set(["'+'", "'-'"]);

export interface ParseOptions {
  /** True if the environment has the macro `cel.bind`. */
  readonly bindings?: boolean;
}

/** Parses an expression and expands its macros. Adds to `issues` and returns undefined if it is not valid. */
export function parseExpression(source: string, issues: Issue[], options: ParseOptions = {}): Expr | undefined {
  const size = source.length <= maxCodePoints ? 0 : [...source].length;
  if (size > maxCodePoints) {
    const message = `expression code point size exceeds limit: size: ${size}, limit ${maxCodePoints}`;
    issues.push({ at: -1, message });
    return undefined;
  }
  const errorCount = issues.length;
  try {
    const expr = new Parser(source, issues, options).parse();
    return issues.length === errorCount ? expr : undefined;
  } catch (error) {
    if (error instanceof ParsingStopped) return undefined;
    throw error;
  }
}

class Parser {
  readonly #issues: Issue[];
  readonly #options: ParseOptions;
  readonly #tokens: TokenReader;
  /** How deep each rule of the grammar is nested. A chain of operators or fields counts as nested, as upstream. */
  readonly #depths: Record<Rule, number> = { expression: 0, relation: 0, calculation: 0, member: 0 };

  constructor(source: string, issues: Issue[], options: ParseOptions) {
    this.#issues = issues;
    this.#options = options;
    this.#tokens = new TokenReader(source, issues);
  }

  parse(): Expr {
    const expr = this.#expression();
    this.#tokens.expect(endOfInput);
    if (exceeds(expr, { levels: maxLevels })) this.#stopAtDepth();
    return expr;
  }

  #nested(rule: Rule, parse: () => Expr): Expr {
    const depth = this.#depths[rule];
    this.#enter(rule);
    const expr = parse();
    this.#depths[rule] = depth;
    return expr;
  }

  #enter(rule: Rule): void {
    if (++this.#depths[rule] > maxDepth) this.#stopAtDepth();
  }

  #stopAtDepth(): never {
    this.#issues.push({ at: -1, message: `expression recursion limit exceeded: ${maxDepth}` });
    throw new ParsingStopped();
  }

  #fail(at: number, message: string): Expr {
    this.#issues.push({ at, message });
    return { kind: 'literal', at, value: null };
  }

  #expression(): Expr {
    return this.#nested('expression', () => {
      const condition = this.#disjunction();
      const question = this.#tokens.accept("'?'");
      if (!question) return condition;
      const whenTrue = this.#disjunction();
      this.#tokens.expect("':'");
      return operation(question, '_?_:_', condition, whenTrue, this.#expression());
    });
  }

  #disjunction(): Expr {
    return this.#logic("'||'", () => this.#logic("'&&'", () => this.#relation()));
  }

  /** Long chains of `&&` or `||` become a balanced tree, so that its depth stays small. */
  #logic(kind: string, parseTerm: () => Expr): Expr {
    const terms = [parseTerm()];
    const operators: Token[] = [];
    for (let operator = this.#tokens.accept(kind); operator; operator = this.#tokens.accept(kind)) {
      operators.push(operator);
      terms.push(parseTerm());
    }
    const name = `_${kind.slice(1, -1)}_`;
    const balance = (from: number, to: number): Expr => {
      if (from === to) return terms[from] as Expr;
      const middle = Math.floor((from + to) / 2);
      return operation(operators[middle] as Token, name, balance(from, middle), balance(middle + 1, to));
    };
    return balance(0, terms.length - 1);
  }

  #relation(): Expr {
    return this.#nested('relation', () => this.#chain('relation', relations, () => this.#sum()));
  }

  #sum(): Expr {
    const product = (): Expr => this.#chain('calculation', products, () => this.#unary());
    return this.#nested('calculation', () => this.#chain('calculation', sums, product));
  }

  #chain(rule: 'relation' | 'calculation', operators: ReadonlySet<string>, parseTerm: () => Expr): Expr {
    let expr = parseTerm();
    while (operators.has(this.#tokens.peek().kind)) {
      this.#enter(rule);
      const operator = this.#tokens.take();
      const name = operator.kind === "'in'" ? '@in' : `_${operator.text}_`;
      expr = operation(operator, name, expr, parseTerm());
    }
    return expr;
  }

  #unary(): Expr {
    this.#tokens.expectExpression();
    const first = this.#tokens.peek();
    if (first.kind !== "'!'" && first.kind !== "'-'") return this.#member();
    if (first.kind === "'-'" && isNumber(this.#tokens.peek(1))) return this.#member();
    let count = 0;
    while (this.#tokens.accept(first.kind)) count++;
    this.#tokens.expectExpression();
    const operand = this.#member();
    return count % 2 === 0 ? operand : operation(first, first.kind === "'!'" ? '!_' : '-_', operand);
  }

  #member(): Expr {
    return this.#nested('member', () => {
      let expr = this.#primary();
      for (;;) {
        const operator = this.#tokens.accept("'.'") ?? this.#tokens.accept("'['");
        if (!operator) return expr;
        this.#enter('member');
        expr = operator.kind === "'.'" ? this.#select(expr, operator) : this.#index(expr, operator);
      }
    });
  }

  #index(operand: Expr, operator: Token): Expr {
    const isOptional = this.#tokens.accept("'?'") !== undefined;
    const index = this.#expression();
    this.#tokens.expect("']'");
    return operation(operator, isOptional ? '_[?_]' : '_[_]', operand, index);
  }

  #select(operand: Expr, operator: Token): Expr {
    const isOptional = this.#tokens.accept("'?'") !== undefined;
    const name = this.#fieldName();
    if (isOptional) {
      const field: Expr = { kind: 'literal', at: name.start, value: this.#fieldOf(name) };
      return operation(operator, '_?._', operand, field);
    }
    const open = name.kind === 'IDENTIFIER' ? this.#tokens.accept("'('") : undefined;
    if (!open) return { kind: 'select', at: operator.start, operand, field: this.#fieldOf(name), test: false };
    return this.#methodCall(operand, name.text, open);
  }

  #fieldName(): Token {
    const token = this.#tokens.peek();
    if (token.kind === 'IDENTIFIER' || token.kind === 'ESC_IDENTIFIER') return this.#tokens.take();
    const isLiteral = ["'true'", "'false'", "'null'"].includes(token.kind);
    if (isLiteral) return this.#tokens.expect('IDENTIFIER');
    const text = token.kind === endOfInput ? '' : token.text;
    this.#fail(token.start, `Syntax error: no viable alternative at input '.${text}'`);
    throw new ParsingStopped();
  }

  /** Kubernetes does not enable names in backticks; it has escaped names instead. */
  #fieldOf({ kind, text, start }: Token): string {
    if (kind === 'ESC_IDENTIFIER') this.#fail(start, "unsupported syntax: '`'");
    return text;
  }

  #methodCall(target: Expr, name: string, open: Token): Expr {
    const args = this.#arguments();
    const isBind = this.#options.bindings && name === 'bind' && args.length === 3;
    if (isBind && target.kind === 'ident' && target.name === 'cel') {
      return this.#expanded(expandBind({ at: open.start, args }));
    }
    const macro = findMacro(name, args.length);
    if (macro) return this.#expanded(macro({ at: open.start, target, args }));
    return { kind: 'call', at: open.start, name, target, args };
  }

  #expanded(result: MacroResult): Expr {
    return 'error' in result ? this.#fail(result.at, result.error) : result;
  }

  #arguments(): readonly Expr[] {
    if (this.#tokens.accept("')'")) return [];
    this.#tokens.expectExpression("')'");
    const args = [this.#expression()];
    while (this.#tokens.accept("','")) args.push(this.#expression());
    this.#tokens.expect("')'");
    return args;
  }

  #primary(): Expr {
    const token = this.#tokens.take();
    switch (token.kind) {
      case "'('": {
        const expr = this.#expression();
        this.#tokens.expect("')'");
        return expr;
      }
      case "'['":
        return { kind: 'list', at: token.start, items: this.#list() };
      case "'{'":
        return { kind: 'map', at: token.start, entries: this.#map() };
      case "'.'":
        return this.#name(this.#tokens.expect('IDENTIFIER'), token);
      case 'IDENTIFIER':
        return this.#name(token);
      default:
        return this.#literal(token);
    }
  }

  #literal(token: Token): Expr {
    const isNegative = token.kind === "'-'";
    if (token.kind === "'!'" || (isNegative && !isNumber(this.#tokens.peek()))) {
      this.#fail(this.#tokens.peek().start, `Syntax error: no viable alternative at input '${token.text}'`);
      throw new ParsingStopped();
    }
    const result = readLiteral(isNegative ? this.#tokens.take() : token, isNegative);
    if ('error' in result) return this.#fail(token.start, result.error);
    return { kind: 'literal', at: token.start, value: result.value };
  }

  /** A variable, a function call, or the type name of a struct literal. */
  #name(first: Token, dot?: Token): Expr {
    const prefix = dot ? '.' : '';
    const structName = this.#structName(first);
    if (structName !== undefined) {
      const open = this.#tokens.expect("'{'");
      return { kind: 'struct', at: open.start, name: prefix + structName, fields: this.#fields() };
    }
    if (reservedWords.has(first.text)) return this.#fail((dot ?? first).start, `reserved identifier: ${first.text}`);
    const open = this.#tokens.accept("'('");
    if (!open) return { kind: 'ident', at: first.start, name: prefix + first.text };
    const args = this.#arguments();
    if (first.text !== 'has' || args.length !== 1) {
      return { kind: 'call', at: open.start, name: prefix + first.text, args };
    }
    const [field] = args as [Expr];
    return field.kind === 'select'
      ? { ...field, at: open.start, test: true }
      : this.#fail(field.at, 'invalid argument to has() macro');
  }

  /** Takes the rest of `a.b.C` if `{` follows it. */
  #structName(first: Token): string | undefined {
    let length = 0;
    while (this.#tokens.peek(length).kind === "'.'" && this.#tokens.peek(length + 1).kind === 'IDENTIFIER') length += 2;
    if (this.#tokens.peek(length).kind !== "'{'") return undefined;
    let name = first.text;
    for (let i = 0; i < length; i++) name += this.#tokens.take().text;
    return name;
  }

  #list(): readonly ListItem[] {
    const items: ListItem[] = [];
    this.#tokens.expectExpression("']'", "','", "'?'");
    while (this.#tokens.peek().kind !== "']'" && !this.#acceptLastComma("']'")) {
      const optional = this.#tokens.accept("'?'") !== undefined;
      items.push({ optional, value: this.#expression() });
      if (this.#tokens.peek().kind !== "','") break;
      if (this.#tokens.peek(1).kind !== "']'") this.#tokens.take();
    }
    this.#tokens.expect("']'");
    return items;
  }

  #map(): readonly MapEntry[] {
    const entries: MapEntry[] = [];
    this.#tokens.expectExpression("'}'", "','", "'?'");
    while (this.#tokens.peek().kind !== "'}'" && !this.#acceptLastComma("'}'")) {
      const optional = this.#tokens.accept("'?'") !== undefined;
      const key = this.#expression();
      const { start } = this.#tokens.expect("':'");
      entries.push({ at: start, key, value: this.#expression(), optional });
      if (this.#tokens.peek().kind !== "','") break;
      if (this.#tokens.peek(1).kind !== "'}'") this.#tokens.take();
    }
    this.#tokens.expect("'}'");
    return entries;
  }

  #fields(): readonly StructField[] {
    const fields: StructField[] = [];
    while (this.#tokens.peek().kind !== "'}'" && !this.#acceptLastComma("'}'")) {
      const optional = this.#tokens.accept("'?'") !== undefined;
      const name = optional
        ? this.#tokens.expect('IDENTIFIER', 'ESC_IDENTIFIER')
        : this.#tokens.expect('IDENTIFIER', 'ESC_IDENTIFIER', "'}'", "','", "'?'");
      const { start } = this.#tokens.expect("':'");
      fields.push({ at: start, name: this.#fieldOf(name), value: this.#expression(), optional });
      if (this.#tokens.peek().kind !== "','") break;
      if (this.#tokens.peek(1).kind !== "'}'") this.#tokens.take();
    }
    this.#tokens.expect("'}'");
    return fields;
  }

  /** A comma is allowed before the closing bracket, even in an empty list. */
  #acceptLastComma(closing: string): boolean {
    return this.#tokens.peek(1).kind === closing && this.#tokens.accept("','") !== undefined;
  }
}

function operation({ start }: Token, name: string, ...args: readonly Expr[]): Expr {
  return { kind: 'call', at: start, name, args };
}

function isNumber({ kind }: Token): boolean {
  return kind === 'NUM_INT' || kind === 'NUM_FLOAT';
}
