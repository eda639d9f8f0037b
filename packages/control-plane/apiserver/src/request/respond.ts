import { type Bytes, type JsonObject, toHeaderValue, utf8 } from '@trireme/base';
import type { Headers, HttpResponse } from '@trireme/ports';
import { encodeProtobuf, formatJson, type TypeTable } from '@trireme/schema';
import type { Status } from '@trireme/schema/types/meta/v1';
import { formatYaml } from '@trireme/schema/yaml';
import { mediaTypes, type Output } from './negotiate.ts';

/** The options of an answer. */
export interface AnswerOptions {
  readonly output: Output;
  readonly types: TypeTable;
  readonly warnings?: readonly string[] | undefined;
}

/** Answers with an API object in the negotiated form. */
export function respondObject(shown: AnswerOptions, status: number, object: object): HttpResponse {
  const body = encodeObject(shown, object);
  return { status, headers: headersFor(shown), body, compressible: true };
}

/** Encodes an object in the negotiated form. Applies no transformation. */
export function encodeObject(shown: Pick<AnswerOptions, 'output' | 'types'>, object: object): Bytes {
  switch (shown.output.form) {
    case 'protobuf':
      return encodeProtobuf(shown.types, object as JsonObject);
    case 'yaml':
      return utf8(formatYaml(object as JsonObject));
    default:
      return utf8(`${formatJson(object as JsonObject, shown.output.pretty ? 2 : undefined)}\n`);
  }
}

export function headersFor(shown: Pick<AnswerOptions, 'output' | 'warnings'>): Headers {
  return {
    'content-type': mediaTypes[shown.output.form],
    'cache-control': 'no-cache, private',
    ...warningHeader(shown.warnings ?? []),
  };
}

/**
 * Creates a Warning header for each warning (RFC 7234 section 5.5). The values are joined by newlines, as the port
 * requires.
 */
export function warningHeader(warnings: readonly string[]): Headers {
  if (warnings.length === 0) return {};
  const values = withinLimit([...new Set(warnings)]).map((text) => `299 - "${escapeWarning(text)}"`);
  return { warning: values.join('\n') };
}

/** Upstream's limits, which it counts in characters. Node's client drops an answer with more than 16 KiB of headers. */
const maxWarningsBytes = 4096;
const maxCutWarningCharacters = 256;
/** Python's client drops an answer with more than 100 headers. */
const maxWarnings = 80;

/** If the warnings are too long together, cuts each and replaces the last ones by their number. */
function withinLimit(warnings: readonly string[]): readonly string[] {
  if (warnings.length <= maxWarnings && utf8(warnings.join('')).length <= maxWarningsBytes) return warnings;
  const kept: string[] = [];
  let sizeBytes = 0;
  for (const warning of warnings) {
    if (sizeBytes >= maxWarningsBytes || kept.length === maxWarnings) {
      return [...kept, `warnings not shown: ${warnings.length - kept.length}`];
    }
    const cut = [...warning.slice(0, 2 * maxCutWarningCharacters)].slice(0, maxCutWarningCharacters).join('');
    kept.push(cut);
    sizeBytes += utf8(cut).length;
  }
  return kept;
}

function escapeWarning(text: string): string {
  return toHeaderValue(text.replaceAll(/\p{Cc}/gu, ' ').replaceAll(/["\\]/g, '\\$&'));
}

const plainOutput: Output = { form: 'json', as: 'object', pretty: false };

/** Answers with a Status. Uses JSON if the negotiation failed. */
export function respondStatus(
  shown: Partial<AnswerOptions> & Pick<AnswerOptions, 'types'>,
  status: Status,
): HttpResponse {
  const output = shown.output ?? plainOutput;
  const response = respondObject({ ...shown, output }, status.code ?? 200, status);
  const seconds = status.details?.retryAfterSeconds;
  return seconds ? { ...response, headers: { ...response.headers, 'retry-after': String(seconds) } } : response;
}

export function respondText(status: number, text: string, type = 'text/plain; charset=utf-8'): HttpResponse {
  const headers = { 'content-type': type, 'x-content-type-options': 'nosniff', 'cache-control': 'no-cache, private' };
  return { status, headers, body: utf8(text) };
}

export function respondJson(value: unknown, type = 'application/json'): HttpResponse {
  const headers = { 'content-type': type, 'cache-control': 'no-cache, private' };
  return { status: 200, headers, body: utf8(formatJson(value)), compressible: true };
}
