import { existsSync, globSync, readFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { isDirectory, manifestFilesIn } from '@trireme/adapter-system';
import { type Bytes, CodedError, messageOf } from '@trireme/base';
import { readManifest } from '@trireme/cluster';

const downloadLimitMs = 60_000;

/**
 * Reads and checks the manifests that the values of `-f` name. As for kubectl, a value is a file, a directory, a pattern, a URL,
 * '-' for standard input, or several of these with commas between them.
 */
export async function readManifestFiles(
  values: readonly string[],
  { recursive }: { readonly recursive: boolean },
): Promise<readonly Bytes[]> {
  const sources = values
    .flatMap(pathsOf)
    .flatMap((path) => (path !== '-' && isDirectory(path) ? manifestsIn(path, recursive) : [path]));
  const manifests: Bytes[] = [];
  let objects = 0;
  for (const source of sources) {
    try {
      const content = await contentOf(source);
      const { length } = readManifest(content);
      // A program before a pipe may have failed, and "nothing changes" would hide that.
      if (length === 0 && source === '-') throw new Error('it has no objects');
      objects += length;
      manifests.push(content);
    } catch (cause) {
      throw refusal(source === '-' ? 'standard input' : source, messageOf(cause), cause);
    }
  }
  if (values.length > 0 && objects === 0)
    throw refusal(values.join(', '), 'no objects to apply: the text is empty, or has only comments and empty lists');
  return manifests;
}

function pathsOf(value: string): readonly string[] {
  if (value === '-' || existsSync(value)) return [value];
  const parts = value.split(',').filter(Boolean);
  if (parts.length > 1) return parts.flatMap(pathsOf);
  const matches = !isUrl(value) && /[*?[]/.test(value) ? globSync(value).sort() : [];
  return matches.length > 0 ? matches : [value];
}

function manifestsIn(directory: string, recursive: boolean): readonly string[] {
  const files = manifestFilesIn(directory, recursive);
  if (files.length > 0) return files;
  throw refusal(
    directory,
    `the directory has no .yaml, .yml or .json file${recursive ? '' : '. --recursive reads the directories within it'}`,
  );
}

async function contentOf(source: string): Promise<Bytes> {
  if (source === '-') return await buffer(process.stdin);
  if (!isUrl(source)) return readFileSync(source);
  const response = await fetch(source, { signal: AbortSignal.timeout(downloadLimitMs) }).catch((error: Error) => {
    // The message of fetch itself is only "fetch failed".
    throw error.cause ?? error;
  });
  const content = new Uint8Array(await response.arrayBuffer());
  if (!response.ok) throw new Error(`the server answered ${response.status} ${response.statusText}`);
  return content;
}

function isUrl(source: string): boolean {
  return /^https?:\/\//.test(source);
}

function refusal(source: string, problem: string, cause?: unknown): Error {
  return new CodedError('bad-manifest', `read ${source}: ${problem}`, { cause });
}
