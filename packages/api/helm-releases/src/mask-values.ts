import { emptyBytes, fromBase64, fromUtf8, toBase64, utf8 } from '@trireme/base';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { RevisionContent } from './release.ts';

const mask = '***';
/** Shorter values are mostly ports and common words. */
const leastLength = 5;
/** From the first quoted object to the end of the last. It can have the passwords of earlier revisions too. */
const quotedObject = /(?:\{\\*"|\bmap\[(?!string\]))(?:.*[}\]]|.*)/s;

function textsOf(value: unknown): readonly string[] {
  if (typeof value === 'object') return Object.values(value ?? {}).flatMap(textsOf);
  return value === undefined || typeof value === 'boolean' ? [] : [String(value)];
}

/** An error of Helm without the objects that it quotes, the given values and the data of Secrets. The names of objects stay. */
export function maskValues(error: string, { values, objects }: Pick<RevisionContent, 'values' | 'objects'>): string {
  const secrets = objects.filter(({ kind }) => kind === 'Secret') as readonly Secret[];
  const encoded = textsOf(secrets.map(({ data }) => data));
  const decoded = encoded.map((text) => fromUtf8(fromBase64(text) ?? emptyBytes));
  const plain = textsOf([values, encoded, decoded, secrets.map(({ stringData }) => stringData)]).filter(
    (text) => text.length >= leastLength && !objects.some(({ metadata }) => metadata.name === text),
  );
  return plain
    .flatMap((text) => [text, JSON.stringify(text).slice(1, -1), toBase64(utf8(text))])
    .sort((a, b) => b.length - a.length)
    .reduce((rest, text) => rest.replaceAll(text, mask), error.replace(quotedObject, mask));
}
