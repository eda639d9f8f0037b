import { type Bytes, utf8 } from '@trireme/base';
import type { HttpRequest, HttpResponse, NodeFile, NodeFiles } from '@trireme/ports';
import type { PodPaths } from '../../pod-paths.ts';
import { HttpRefusal, textAnswer } from './http-answers.ts';

const blockBytes = 64 * 1024;

/** GET /logs/...: the log files of containers. `/logs/` has one directory, `pods`. */
export async function answerLogFiles(
  { files, settings }: { readonly files: NodeFiles; readonly settings: Pick<PodPaths, 'logDirectory'> },
  segments: readonly string[],
  request: HttpRequest,
): Promise<HttpResponse> {
  const isDirectoryPath = (request.path.split('?', 1)[0] ?? '').endsWith('/');
  const [root, ...below] = segments;
  if (root === undefined) return isDirectoryPath ? listing(['pods/']) : toDirectory('logs');
  const missing = new HttpRefusal(404, '404 page not found');
  if (root !== 'pods' || below.some((segment) => /^\.\.?$|[/\0]/.test(segment))) throw missing;
  const path = [settings.logDirectory, ...below].join('/');
  // A link must not lead to other files of the node.
  const [real, home] = await Promise.all([files.realPath(path), files.realPath(settings.logDirectory)]);
  const stat = real !== undefined && home !== undefined ? await files.stat(real) : undefined;
  if (!stat || !(real === home || real?.startsWith(`${home}/`))) throw missing;
  if (stat.type === 'directory') {
    if (!isDirectoryPath) return toDirectory(segments.at(-1) ?? '');
    const names = await files.list(path);
    const shown = names.map(async (name) =>
      (await files.stat(`${path}/${name}`))?.type === 'directory' ? `${name}/` : name,
    );
    return listing((await Promise.all(shown)).sort());
  }
  const file = stat.type === 'file' ? await files.open(path) : undefined;
  if (!file) throw missing;
  return {
    status: 200,
    headers: { 'content-type': 'text/plain; charset=utf-8' },
    body: contentOf(file, stat.sizeBytes),
  };
}

/** The redirect is relative, because the client can use another path through a proxy. */
function toDirectory(name: string): HttpResponse {
  return { ...textAnswer(301, ''), headers: { location: `${encodeURIComponent(name)}/` } };
}

function listing(names: readonly string[]): HttpResponse {
  const links = names.map((name) => {
    const text = name.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
    return `<a href="./${encodeURIComponent(name.toWellFormed()).replace('%2F', '/')}">${text}</a>\n`;
  });
  const headers = { 'content-type': 'text/html; charset=utf-8' };
  return { status: 200, headers, body: utf8(`<!doctype html>\n<pre>\n${links.join('')}</pre>\n`) };
}

/** The first `sizeBytes` of the file, which can grow during the download. */
async function* contentOf(file: NodeFile, sizeBytes: number): AsyncGenerator<Bytes> {
  try {
    for (let at = 0; at < sizeBytes; ) {
      const bytes = await file.read(at, Math.min(blockBytes, sizeBytes - at));
      if (bytes.length === 0) return;
      at += bytes.length;
      yield bytes;
    }
  } finally {
    await file.close();
  }
}
