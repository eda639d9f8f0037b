import { statusErrors } from '@trireme/api-machinery';
import { type Bytes, concatBytes, fromUtf8, invariant, TupleMap, utf8 } from '@trireme/base';
import { type ApiObject, formatSharingParts, parseExactJson, parseSharingParts } from '@trireme/schema';
import { originOf } from '../encryption/value-origin.ts';
import { type Form, RecentForms } from './recent-forms.ts';

const metadataMark = '"metadata":{';
/** The mark must be within this limit: only kind and apiVersion precede it. */
const headLimitBytes = 512;

/** From this size on, each step of a write can take milliseconds. */
export const largeObjectBytes = 128 * 1024;

/** Encodes an object for the store. Leaves out resourceVersion, which is the store's revision. */
export function encodeForStore(object: ApiObject): Uint8Array<ArrayBuffer> {
  const { kind, apiVersion, metadata, ...rest } = object;
  const { resourceVersion: _resourceVersion, ...kept } = metadata;
  return utf8(formatSharingParts({ kind, apiVersion, metadata: kept, ...rest }));
}

/** Limits for the forms of all objects of all servers in this process. An object takes two to three times its JSON. */
const decoded = new RecentForms(16 * 1024 * 1024);
const encoded = new RecentForms(128 * 1024 * 1024);
/**
 * Most revisions are read twice: when they are written, and when they are replaced. To make a small form again is cheaper than to
 * carry it through collections of the young generation. So the first forms of an object are kept only for a moment.
 */
const passing = new RecentForms(256 * 1024);
const mostPassing = { decoded: 2, sizeBytes: 16 * 1024, encodedBytes: 1024 };

/**
 * An object at one revision. It is decoded on first use and encoded once per media type. All requests share these
 * forms. Those that were not used for the longest time are dropped and made again when needed.
 */
export class StoredObject {
  readonly key: string;
  /** 0 for the result of a dry run. */
  readonly revision: number;
  readonly raw: Bytes;
  /** False if the value could not be decrypted. */
  readonly isReadable: boolean;
  /** The same object at its own revision. Set on the result of `at`. */
  readonly earlier: StoredObject | undefined;
  #object: Form<ApiObject> | undefined;
  #source: Form<ApiObject> | undefined;
  #timesDecoded = 0;
  #labels: ApiObject['metadata']['labels'] | null = null;
  #facts: Record<string, string> | undefined;
  /** Includes forms that were dropped, whose sizes stay known. */
  #encoded: { readonly name: string; readonly form: Form<unknown> }[] | undefined;
  /** The stored bytes with kind and apiVersion first. Set with `#metadataAt`. */
  #ordered: Bytes;
  /** The position of the first field of the metadata; 0 if it is not known yet. */
  #metadataAt = 0;
  #metadataEnd = 0;

  constructor(key: string, revision: number, raw: Bytes, earlier?: StoredObject) {
    this.key = key;
    this.revision = revision;
    this.raw = raw;
    this.isReadable = raw[0] === openBrace || originOf(raw)?.type !== 'unreadable';
    this.#ordered = raw;
    this.earlier = earlier;
  }

  /** Throws the reason if the value could not be decrypted, as all properties with its content do. */
  requireReadable(): void {
    if (this.isReadable) return;
    const origin = originOf(this.raw);
    const reason = origin?.type === 'unreadable' ? origin.reason : '';
    throw statusErrors.internalError(`unable to transform key "${this.key}": ${reason}`);
  }

  /** Shared by all readers, so it must not be changed. */
  get object(): ApiObject {
    const known = this.#object?.value;
    if (known) {
      (this.#object as Form<ApiObject>).isUsed = true;
      return known;
    }
    this.requireReadable();
    const text = fromUtf8(this.raw);
    // Large objects seldom have equal parts, and the search for them takes as long as parsing.
    const stored =
      this.raw.length > largeObjectBytes ? (parseExactJson(text) as unknown as ApiObject) : parseSharingParts(text);
    const version = this.revision > 0 ? { resourceVersion: String(this.revision) } : {};
    const object = { ...stored, metadata: { ...stored.metadata, ...version } };
    const isPassing = ++this.#timesDecoded <= mostPassing.decoded && this.raw.length <= mostPassing.sizeBytes;
    this.#object = (isPassing ? passing : decoded).keep(object, this.raw.length);
    return object;
  }

  /** Tells from which object the bytes were just made. */
  noteSource(object: ApiObject): void {
    this.#source = passing.keep(object, this.raw.length);
  }

  /** As `object`, but its fields may be in another order, or present and undefined. Needs no decoding right after a write. */
  get unordered(): ApiObject {
    const source = this.#source?.value;
    this.#source = undefined;
    return source
      ? { ...source, metadata: { ...source.metadata, resourceVersion: String(this.revision) } }
      : this.object;
  }

  /** For an object that a newer revision has replaced. Dropped this early, its forms are cheap to collect. */
  dropForms(): void {
    for (const { form } of this.#encoded ?? []) form.value = undefined;
    if (this.#object) this.#object.value = undefined;
    this.#encoded = this.#object = this.#source = undefined;
  }

  /** Kept for good, because selectors read the labels of all objects. */
  get labels(): ApiObject['metadata']['labels'] {
    if (this.#labels === null) this.#labels = this.object.metadata.labels;
    return this.#labels;
  }

  /** Returns the result of `read`, which is called once per name. Kept for good, so it must be short. */
  fact(name: string, read: () => string): string {
    this.#facts ??= {};
    this.#facts[name] ??= read();
    return this.#facts[name];
  }

  /** The object's JSON, with resourceVersion. Not kept, because joining the stored bytes is fast. */
  get json(): Bytes {
    return concatBytes(this.jsonPieces);
  }

  get jsonPieces(): readonly Bytes[] {
    const at = this.#findMetadata();
    return [this.#ordered.subarray(0, at), utf8(this.#version), this.#ordered.subarray(at)];
  }

  /** The JSON as a list item, without kind and apiVersion, in two consecutive pieces. */
  get jsonItem(): readonly [head: string, rest: Bytes] {
    const at = this.#findMetadata();
    return [`{${metadataMark}${this.#version}`, this.#ordered.subarray(at)];
  }

  /** The JSON of the metadata, in two consecutive pieces. */
  get jsonMetadata(): readonly [head: string, rest: Bytes] {
    const at = this.#findMetadata();
    if (this.#metadataEnd === 0) this.#metadataEnd = endOfObject(this.#ordered, at);
    return [`{${this.#version}`, this.#ordered.subarray(at, this.#metadataEnd)];
  }

  /** True if the object is stored in this version. Reads only its first bytes. */
  isOf(kind: string, apiVersion: string): boolean {
    const head = heads.at([kind, apiVersion]);
    if (!startsWith(this.#ordered, head))
      return this.#findMetadata() === head.length - 1 && startsWith(this.#ordered, head);
    this.#metadataAt = head.length - 1;
    return true;
  }

  /**
   * Returns the result of `encode`, which takes `sizeOf` bytes. `name` identifies the media type and all other
   * properties of the result.
   */
  encoded<Encoded>(name: string, encode: () => Encoded, sizeOf: (encoded: Encoded) => number): Encoded {
    const known = this.#encoded?.find((each) => each.name === name);
    if (known?.form.value !== undefined) {
      known.form.isUsed = true;
      return known.form.value as Encoded;
    }
    const value = encode();
    const others = this.#encoded?.filter((each) => each !== known) ?? [];
    const forms = known || this.raw.length > mostPassing.encodedBytes ? encoded : passing;
    this.#encoded = others.concat({ name, form: forms.keep(value, sizeOf(value)) });
    return value;
  }

  /** The size of an encoded form, also after it was dropped. Undefined if `encoded` was not called for it. */
  encodedSize(name: string): number | undefined {
    return this.#encoded?.find((each) => each.name === name)?.form.sizeBytes;
  }

  /** The same object at another revision, as a deletion event shows it. */
  at(revision: number): StoredObject {
    return new StoredObject(this.key, revision, this.raw, this);
  }

  get #version(): string {
    return this.revision > 0 ? `"resourceVersion":"${this.revision}",` : '';
  }

  /** Returns the position of the first field of the metadata in `#ordered`. */
  #findMetadata(): number {
    if (this.#metadataAt > 0) return this.#metadataAt;
    this.requireReadable();
    let head = orderedHead.exec(fromUtf8(this.raw.subarray(0, headLimitBytes)));
    if (!head) {
      // Another program stored the fields in a different order.
      this.#ordered = encodeForStore(parseExactJson(fromUtf8(this.raw)) as unknown as ApiObject);
      head = orderedHead.exec(fromUtf8(this.#ordered.subarray(0, headLimitBytes)));
    }
    invariant(head, `${this.key} has no metadata`);
    // The head is ASCII, so character offsets are byte offsets.
    this.#metadataAt = head[0].length;
    return this.#metadataAt;
  }
}

/** The beginning of stored objects, with the quote of the first field of their metadata. */
const heads = new TupleMap(([kind, apiVersion]) =>
  utf8(`{"kind":"${kind}","apiVersion":"${apiVersion}",${metadataMark}"`),
);

function startsWith(bytes: Bytes, head: Bytes): boolean {
  for (let i = 0; i < head.length; i++) if (bytes[i] !== head[i]) return false;
  return true;
}

const orderedHead = /^\{"kind":"[^"]*","apiVersion":"[^"]*","metadata":\{(?=")/;
const [openBrace, closeBrace, quote, backslash] = utf8('{}"\\') as unknown as readonly [number, number, number, number];

/** The position after the JSON object that `at` is in. `at` must be at the beginning of a field. */
export function endOfObject(json: Bytes, at: number): number {
  let depth = 1;
  for (let i = at; i < json.length; i++) {
    const byte = json[i];
    if (byte === quote) {
      for (i++; json[i] !== quote; i++) if (json[i] === backslash) i++;
    } else if (byte === openBrace) depth++;
    else if (byte === closeBrace && --depth === 0) return i + 1;
  }
  return json.length;
}
