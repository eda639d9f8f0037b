import { createHash } from 'node:crypto';
import { createReadStream, lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { run } from '@trireme/programs';
import { outputOf } from './output-of.ts';
import { createRoot } from './root-directory.ts';

/** The keys of `programs`, `files`, `texts` and `links` are absolute paths in the image. */
export interface Image {
  /** With a tag. Use the name that the chart expects, so that the chart needs no value for it. */
  readonly name: string;
  /** A root directory to start from, such as that of `debianPackages`. */
  readonly base?: string;
  /** Programs that run on this machine. The image also gets their shared libraries. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Files or directories to copy. */
  readonly files?: Readonly<Record<string, string>>;
  /** Files by their content. Those that start with `#!` are executable. */
  readonly texts?: Readonly<Record<string, string>>;
  /** Symbolic links by their target. */
  readonly links?: Readonly<Record<string, string>>;
  /** Add busybox for `sh` and each other command that the image lacks. */
  readonly shell?: boolean;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  /** Like `65532:65532`. Default: root. */
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** Writes the image below `parent` in the format of `docker save`, and returns the path of the archive. */
export async function writeImage(image: Image, parent: string): Promise<string> {
  const directory = mkdtempSync(join(parent, 'image-'));
  const [root, layer] = [join(directory, 'root'), join(directory, 'layer.tar')];
  await fillRoot(root, image);
  await outputOf('tar', ['-cf', layer, '--owner=0', '--group=0', '-C', root, '.']);
  const hash = createHash('sha256');
  await pipeline(createReadStream(layer), hash);
  const env = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', ...image.env };
  const config = {
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    os: 'linux',
    config: {
      Entrypoint: image.entrypoint,
      Cmd: image.command,
      User: image.user,
      Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    },
    rootfs: { type: 'layers', diff_ids: [`sha256:${hash.digest('hex')}`] },
  };
  writeFileSync(join(directory, 'config.json'), JSON.stringify(config));
  const manifest = [{ Config: 'config.json', RepoTags: [image.name], Layers: ['layer.tar'] }];
  writeFileSync(join(directory, 'manifest.json'), JSON.stringify(manifest));
  await outputOf('tar', ['-cf', `${directory}.tar`, '-C', directory, 'manifest.json', 'config.json', 'layer.tar']);
  rmSync(directory, { recursive: true });
  return `${directory}.tar`;
}

async function fillRoot(root: string, { base, programs = {}, files, texts = {}, links = {}, shell }: Image) {
  if (base === undefined) createRoot(root);
  else await outputOf('cp', ['-a', base, root]);
  const has = (path: string): boolean => lstatSync(join(root, path), { throwIfNoEntry: false }) !== undefined;
  // A link of the base may point to a file of this machine, so nothing is written through one.
  const vacate = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    if (lstatSync(join(root, path), { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(join(root, path));
    return join(root, path);
  };
  const copy = (path: string, source: string) => outputOf('cp', ['-RHT', '--preserve=mode', source, vacate(path)]);
  for (const [path, source] of Object.entries({ ...programs, ...files })) await copy(path, source);
  for (const program of Object.values(programs))
    for (const [path, source] of await librariesOf(program)) if (!has(path)) await copy(path, source);
  for (const [path, text] of Object.entries(texts))
    writeFileSync(vacate(path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  for (const [path, target] of Object.entries(links)) symlinkSync(target, vacate(path));
  if (!shell) return;
  await copy('/bin/busybox', (await outputOf('sh', ['-c', 'command -v busybox'])).trim());
  for (const name of (await outputOf('busybox', ['--list'])).trim().split('\n'))
    if (!has(`/bin/${name}`) && !has(`/sbin/${name}`)) symlinkSync('busybox', join(root, 'bin', name));
}

/** The loader keeps its path. Libraries go to /usr/lib, where the loader looks without a cache. */
async function librariesOf(program: string): Promise<readonly (readonly [path: string, source: string])[]> {
  // ldd fails for a static program.
  const { stdout } = await run('ldd', [program]);
  // Such a program has no libraries, but may still name the loader, as some Go programs do.
  if (stdout.includes('statically linked') && program !== '/bin/sh') return await librariesOf('/bin/sh');
  if (stdout.includes('not found')) throw new Error(`find the libraries of ${program}:\n${stdout}`);
  return [...stdout.matchAll(/^\s*(?:(\S+) => )?(\/.*) \(0x/gm)].map(([, name, source = '']) => [
    name === undefined || name.startsWith('/') ? (name ?? source) : `/usr/lib/${basename(name)}`,
    source,
  ]);
}
