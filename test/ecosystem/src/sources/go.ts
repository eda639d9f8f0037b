import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { outputOf } from '../output-of.ts';
import { cached } from './cached.ts';
import { download } from './download.ts';

interface GoProgram {
  /** With its version, like `github.com/fluxcd/source-controller@v1.9.6`. */
  readonly module: string;
  /** Relative to the module, like `./cmd/manager`. */
  readonly package: string;
  /** Build the package's tests as a program. */
  readonly test?: boolean;
  /** Go source to build instead of the package, with the dependencies of the module. */
  readonly main?: string;
  /** It has parts in C, and is then linked with this machine's C library. */
  readonly cgo?: boolean;
  readonly tags?: readonly string[];
  /** Values for the linker to set, such as the program's version, by the full name of the variable. */
  readonly variables?: Readonly<Record<string, string>>;
  /** More arguments for `go mod edit`, like `-replace=OLD=NEW@VERSION`. */
  readonly edits?: readonly string[];
}

const goEnv = { CGO_ENABLED: '0', GOWORK: 'off' };
/** Without optimization a build takes half the time. */
const buildFlags = ['-trimpath', '-buildvcs=false', '-gcflags=all=-N -l -dwarf=false'];
const buildMs = 3_600_000;

/** The read-only sources of a module at a version, for building its programs. Charts and manifests come from `trial.given`. */
export async function goModule(module: string): Promise<string> {
  const answer = await download(module, 'go', ['mod', 'download', '-json', module], { cwd: tmpdir(), env: goEnv });
  return (JSON.parse(answer) as { Dir: string }).Dir;
}

/** Builds a static program with the dependencies that its module pins, and returns its path. */
export async function goProgram(program: GoProgram): Promise<string> {
  const { module, test = false, tags = [], variables = {}, edits = [] } = program;
  const directory = await cached(module.slice(module.lastIndexOf('/') + 1), program, async (target) => {
    const root = await goModule(module);
    // A module from before go.mod is built as a dependency of an empty one.
    const isOld = !existsSync(join(root, 'go.mod'));
    if (isOld) writeFileSync(join(target, 'go.mod'), `module build\nrequire ${module.replace('@', ' ')}\n`);
    const cwd = isOld ? target : root;
    const env = { ...goEnv, ...(program.cgo && { CGO_ENABLED: '1' }) };
    const modFile = await writableModFile(cwd, target, edits);
    const flags = ['-mod=mod', `-modfile=${modFile}`, `-tags=${tags.join(',')}`];
    const path = isOld ? join(module.replace(/@.*/, ''), program.package) : program.package;
    const source = program.main ? join(target, 'main.go') : path;
    if (program.main) writeFileSync(source, program.main);
    // This downloads, and prints only errors.
    const list = ['list', ...flags, '-f={{""}}', '-deps', ...(test ? ['-test'] : []), source];
    await download(`the dependencies of ${module}`, 'go', list, { cwd, env });
    const linker = ['-s', '-w', ...Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`)].join(' ');
    const build = [...(test ? ['test', '-c', '-vet=off'] : ['build']), ...flags, ...buildFlags, `-ldflags=${linker}`];
    await outputOf('go', [...build, '-o', join(target, 'program'), source], { cwd, env, timeoutMs: buildMs });
  });
  return join(directory, 'program');
}

/** Copies go.mod without its replacements by directories: a module lacks the other modules of its repository. */
async function writableModFile(source: string, target: string, edits: readonly string[]): Promise<string> {
  for (const file of ['go.mod', 'go.sum'].filter((file) => existsSync(join(source, file))))
    writeFileSync(join(target, file), readFileSync(join(source, file)));
  const modFile = join(target, 'go.mod');
  const edit = (...args: readonly string[]): Promise<string> => outputOf('go', ['mod', 'edit', ...args, modFile]);
  const { Replace } = JSON.parse(await edit('-json')) as { Replace?: readonly Replacement[] | null };
  const drops = (Replace ?? [])
    .filter(({ New }) => !New.Version && !existsSync(resolve(source, New.Path, 'go.mod')))
    .map(({ Old }) => `-dropreplace=${Old.Path}`);
  await edit('-fmt', ...drops, ...edits);
  return modFile;
}

type Replacement = Readonly<Record<'Old' | 'New', { readonly Path: string; readonly Version?: string }>>;

/**
 * Builds packages like `example.com/module/cmd/NAME@v1.0.0` with one set of dependencies, so that they compile those only once.
 * Returns the directory with a program NAME for each.
 */
export async function goPrograms(name: string, packages: readonly string[]): Promise<string> {
  const directory = await cached(name, packages, async (cwd) => {
    await download(name, 'go', ['mod', 'init', 'programs'], { cwd, env: goEnv });
    await download(name, 'go', ['get', ...packages], { cwd, env: goEnv });
    const paths = packages.map((each) => each.slice(0, each.indexOf('@')));
    const build = ['build', ...buildFlags, '-ldflags=-s -w', '-o', 'bin/', ...paths];
    await outputOf('go', build, { cwd, env: goEnv, timeoutMs: buildMs });
  });
  return join(directory, 'bin');
}
