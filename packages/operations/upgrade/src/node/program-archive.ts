import { createHash } from 'node:crypto';
import { createReadStream, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { releaseFiles } from '@trireme/adapter-installation';
import { entryIn, readVersion } from '@trireme/adapter-supervisor';
import { mustRun } from '@trireme/adapter-system';
import { CodedError, fromUtf8 } from '@trireme/base';
import { type HttpTransport, readBody } from '@trireme/ports';
import { checksumHeader } from '@trireme/upgrade-api/node';

const tarMs = 300_000;
const uploadMs = 1_800_000;

export interface Program {
  readonly directory: string;
  readonly version: string;
}

/** Finds the program in a checkout, a release, an installed npm package or an unpacked one. `given` names it in errors. */
export function findProgram(place: string, given = place): Program {
  const directory = ['.', 'dist/package', 'package/dist/package']
    .map((path) => resolve(place, path))
    .find((each) => existsSync(entryIn(each)));
  if (directory === undefined)
    throw new CodedError(
      'no-program',
      `read ${given}: it has no dist/trireme.mjs. Give the npm package of trireme, or a checkout in which ./trireme version has run`,
    );
  const version = readVersion(entryIn(directory));
  if (version === undefined)
    throw new CodedError(
      'no-program',
      `read ${given}: it is older than 0.3. To return to such a release, run ./trireme upgrade --rollback`,
    );
  return { directory, version };
}

/** A single executable cannot be read as an archive, but it can run the upgrade itself. */
export async function refuseExecutable(path: string): Promise<void> {
  if (!existsSync(path)) return;
  const [elf, machO] = ['7f454c46', 'cffaedfe'];
  for await (const start of createReadStream(path, { end: 3, encoding: 'hex' }))
    if (start === elf || start === machO)
      throw new CodedError(
        'no-program',
        `read ${path}: it is an executable. Run it, without --to: ${resolve(path)} upgrade`,
      );
}

/** Packs a program for machines of any CPU type. Node.js is sent separately, to the machines that need it. */
export async function packProgram(source: string, archive: string): Promise<void> {
  const links = mkdtempSync(join(tmpdir(), 'trireme-program-'));
  try {
    for (const [path, from] of releaseFiles(source, { isPortable: true })) {
      mkdirSync(dirname(join(links, path)), { recursive: true });
      symlinkSync(from, join(links, path));
    }
    await mustRun('tar', ['-czhf', archive, '-C', links, '.'], { timeoutMs: tarMs });
  } finally {
    rmSync(links, { recursive: true });
  }
}

/** Replaces the contents of `directory`. */
export async function unpackProgram(archive: string, directory: string): Promise<Program> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  await mustRun('tar', ['-xzf', resolve(archive), '--no-same-owner', '-C', directory], { timeoutMs: tarMs });
  return findProgram(directory, archive);
}

export async function uploadFile(transport: HttpTransport, path: string, file: string): Promise<void> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(file)) hash.update(piece);
  const headers = { 'content-type': 'application/octet-stream', [checksumHeader]: hash.digest('hex') };
  const body = createReadStream(file, { highWaterMark: 1 << 20 });
  const answer = await transport.request({ method: 'PUT', path, headers, body, signal: AbortSignal.timeout(uploadMs) });
  const text = fromUtf8((await readBody(answer.body, 65_536)) ?? new Uint8Array()).trim();
  if (answer.status !== 200)
    throw new CodedError('refused', `send the program: the cluster answered ${answer.status}: ${text}`);
}
