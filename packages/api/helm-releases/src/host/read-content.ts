import { type Bytes, CodedError, emptyBytes, fromBase64, fromUtf8, isJsonObject, type JsonObject } from '@trireme/base';
import { objectPath, requestJson } from '@trireme/client';
import { type HttpTransport, readBody } from '@trireme/ports';
import { type ApiObject, parseExactJson } from '@trireme/schema';
import { parseYamlDocuments } from '@trireme/schema/yaml';
import { maskValues } from '../mask-values.ts';
import { type Revision, type RevisionContent, recordResources } from '../release.ts';

/** A record of 1 MiB could unpack to a thousand times that. */
const maxBytes = 64 * 2 ** 20;
const gzipMark = 0x1f;

/** Throws a StatusError if the user may not read the record, and 'bad-record' if Helm did not write it. */
export async function readContent(
  transport: HttpTransport,
  { driver, record, namespace }: Revision,
): Promise<RevisionContent> {
  const path = objectPath(recordResources[driver], record);
  const { data } = await requestJson<{ data?: { release?: string } }>(transport, { path });
  const stored = fromBase64(data?.release ?? '') ?? emptyBytes;
  try {
    const packed = driver === 'secret' ? fromBase64(fromUtf8(stored)) : stored;
    const json = packed?.[0] === gzipMark ? await readBody(unpacked(packed), maxBytes) : packed;
    return contentOf(mapOf(parseExactJson(fromUtf8(json ?? emptyBytes))), namespace);
  } catch {
    // The errors of parsers quote their input.
    throw new CodedError('bad-record', `read ${driver}/${record.name}: its content is not a release of Helm 3 or 4`);
  }
}

async function* unpacked(bytes: Bytes): AsyncGenerator<Bytes> {
  // Safari cannot iterate over a stream.
  const reader = new Blob([new Uint8Array(bytes)]).stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) yield piece.value;
}

const mapOf = (value: unknown): JsonObject => (isJsonObject(value) ? value : {});
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

function contentOf({ chart, info, config, manifest, hooks }: JsonObject, namespace: string): RevisionContent {
  const { name, version } = mapOf(mapOf(chart).metadata);
  const values = mapOf(config);
  const objects = parseYamlDocuments(textOf(manifest)).flatMap(({ value }) => objectsOf(mapOf(value), namespace));
  return {
    chart: `${textOf(name)}-${textOf(version)}`,
    description: maskValues(textOf(mapOf(info).description), { values, objects }),
    values,
    objects,
    hooks: listOf(hooks)
      .map(mapOf)
      .map((hook) => ({
        kind: textOf(hook.kind),
        name: textOf(hook.name),
        events: listOf(hook.events).map(textOf),
        phase: textOf(mapOf(hook.last_run).phase),
      })),
  };
}

function objectsOf(document: JsonObject, namespace: string): readonly ApiObject[] {
  const [apiVersion, kind, metadata] = [textOf(document.apiVersion), textOf(document.kind), mapOf(document.metadata)];
  if (kind.endsWith('List') && document.items)
    return listOf(document.items).flatMap((item) => objectsOf(mapOf(item), namespace));
  const place = { name: textOf(metadata.name), namespace: textOf(metadata.namespace) || namespace };
  return kind && place.name ? [{ ...document, apiVersion, kind, metadata: { ...metadata, ...place } }] : [];
}
