import { CodedError } from '@trireme/base';
import type { JsonPath } from '../json/json-path.ts';
import { formatJsonPath } from '../json/json-path.ts';
import { quoteGo } from '../json/quote.ts';
import { ReportLimit } from '../report-limit.ts';
import { conversionError, type GoKind, isNumber, jsonKind } from './go-kind.ts';

/**
 * A body that does not fit its type. The message is that of Kubernetes without its first part, which names the object:
 * see `cannotBeHandled`.
 */
export class DecodeError extends CodedError<'bad-object'> {
  override readonly name = 'DecodeError';

  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('bad-object', message, options);
  }
}

/** As upstream, which limits the size of the answer to an invalid body. */
const maxStrictErrors = 100;

export interface ContextOptions {
  readonly canonicalQuantity?: ((text: string) => string) | undefined;
  /** See `DecodeOptions`. */
  readonly inMemory?: boolean | undefined;
}

/** The state of one decoding: the current path, and the errors so far. Checks call `push` before they enter a value. */
export class DecodeContext {
  /** The strict errors, and where they are. */
  readonly strictErrors = new Map<string, JsonPath>();
  readonly canonicalQuantity: ((text: string) => string) | undefined;
  private readonly path: (string | number)[] = [];
  /** For each step of `path`: the Go struct that owns the field, or '' for map keys and indices. */
  private readonly owners: string[] = [];
  private readonly inMemory: boolean;
  private readonly limit = new ReportLimit();
  private silent = 0;

  constructor({ canonicalQuantity, inMemory = false }: ContextOptions = {}) {
    this.canonicalQuantity = canonicalQuantity;
    this.inMemory = inMemory;
  }

  push(step: string | number, owner: string): void {
    this.path.push(step);
    this.owners.push(owner);
  }

  pop(): void {
    this.path.pop();
    this.owners.pop();
  }

  /** Runs a check without reporting unknown fields. */
  silently<T>(check: () => T): T {
    this.silent++;
    const result = check();
    this.silent--;
    return result;
  }

  unknown(key: string): void {
    if (this.silent === 0 && !this.isFull) this.report('unknown', [...this.path, key]);
  }

  report(what: 'unknown' | 'duplicate', path: JsonPath): void {
    if (this.isFull) return;
    this.limit.count(path);
    const text = `${what} field ${quoteGo(formatJsonPath(path))}`;
    if (!this.strictErrors.has(text)) this.strictErrors.set(text, path);
  }

  private get isFull(): boolean {
    return this.strictErrors.size >= maxStrictErrors || this.limit.isReached;
  }

  /** Throws Go's type error for the current value. */
  mismatch(value: unknown, goType: string, kind: GoKind): never {
    if (this.inMemory) throw new DecodeError(conversionError(value, goType, kind));
    this.fail(unmarshalling(value, kind), goType);
  }

  /** Throws the type error of a Go type with a JSON decoder of its own, which does not know its path. */
  ownMismatch(value: unknown, goType: string, kind: GoKind): never {
    if (this.inMemory) throw new DecodeError(`json: ${unmarshalling(value, kind)} into Go value of type ${goType}`);
    this.fail(unmarshalling(value, kind), goType);
  }

  /** Throws the error for text that is not valid base64. */
  refuseBytes(message: string): never {
    throw new DecodeError(this.inMemory ? `error decoding from json: ${message}` : message);
  }

  /** Throws an error with this message. Upstream does not name the field in such errors. */
  refuse(message: string): never {
    throw new DecodeError(message);
  }

  private fail(what: string, goType: string): never {
    const owner = this.owners.findLast((name) => name !== '');
    if (owner === undefined) throw new DecodeError(`json: ${what} into Go value of type ${goType}`);
    const fields = this.path.filter((_, i) => this.owners[i] !== '');
    throw new DecodeError(`json: ${what} into Go struct field ${owner.trim()}.${fields.join('.')} of type ${goType}`);
  }
}

function unmarshalling(value: unknown, kind: GoKind): string {
  const shown = isNumber(value) && kind.startsWith('int') ? `number ${value}` : jsonKind(value);
  return `cannot unmarshal ${shown}`;
}
