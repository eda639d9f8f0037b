import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { bundleProgram } from './bundle-program.ts';

const source = {
  'src/main.ts': `import { table } from './table.ts';
    const late = await import('./late.ts');
    const other = await import('./other/late.ts');
    console.log(JSON.stringify([table.a, late.answer(), other.answer(), process.moduleLoadList.some((name) => name.includes('undici'))]));`,
  'src/late.ts': `import { STATUS_CODES } from 'node:http';
    export const answer = (): string | undefined => STATUS_CODES[418];`,
  'src/other/late.ts': `export const answer = (): string => 'the other';`,
  'src/table.ts': `import data from './table.json' with { type: 'json' }; export const table = data;`,
  'src/table.json': '{ "a": "1" }',
};

const directories: string[] = [];
afterEach(() => {
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true });
});

function directoryWith(files: Readonly<Record<string, string | Uint8Array>>): string {
  const directory = mkdtempSync(join(tmpdir(), 'bundle-'));
  directories.push(directory);
  for (const [path, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), contents);
  }
  return directory;
}

describe('a bundled program', () => {
  it('puts each dynamic import into its own file, listed before the files that load it, and runs', async () => {
    const entry = join(directoryWith(source), 'src/main.ts');
    const files = await bundleProgram(entry, 'builds/one');
    expect(files.map((file) => file.path)).toEqual([
      'builds/one/late.mjs.map',
      'builds/one/late.mjs',
      'builds/one/other-late.mjs.map',
      'builds/one/other-late.mjs',
      'trireme.mjs.map',
      'trireme.mjs',
    ]);
    const output = directoryWith(Object.fromEntries(files.map((file) => [file.path, file.contents])));
    const printed = execFileSync(process.execPath, [join(output, 'trireme.mjs')], { encoding: 'utf8' });
    // The last value shows that `node:http` did not load the unused HTTP client.
    expect(JSON.parse(printed)).toEqual(['1', "I'm a Teapot", 'the other', false]);
  });

  it('is ASCII, so that V8 keeps one byte for each character, and matches the same texts', async () => {
    const main = `console.log(/^[“μ]+😀$/u.test('“μ😀'), /—/.test('-'));`;
    const [, file] = await bundleProgram(join(directoryWith({ 'main.ts': main }), 'main.ts'), 'builds/one');
    expect(file?.contents.every((byte) => byte < 128)).toBe(true);
    const printed = execFileSync(process.execPath, [join(directoryWith({ 'a.mjs': file?.contents ?? '' }), 'a.mjs')]);
    expect(String(printed)).toBe('true false\n');
  });

  it('has the values of an inlined module, and does not need the files that the module read', async () => {
    const sources = directoryWith({
      'main.ts': `import { text } from './page.inlined.ts'; console.log(text);`,
      'page.inlined.ts': `import { readFileSync } from 'node:fs';
        export const text = readFileSync(import.meta.dirname + '/page.md', 'utf8');`,
      'page.md': 'a "page"…',
    });
    const [, file] = await bundleProgram(join(sources, 'main.ts'), 'builds/one');
    const printed = execFileSync(process.execPath, [join(directoryWith({ 'a.mjs': file?.contents ?? '' }), 'a.mjs')]);
    expect(String(printed)).toBe('a "page"…\n');
  });

  it('refuses a part that loads another part, because both would have their own copies of classes', async () => {
    const nested = {
      'src/main.ts': `await import('./late.ts');`,
      'src/late.ts': `export const later = () => import('./later.ts');`,
      'src/later.ts': 'export {};',
    };
    await expect(bundleProgram(join(directoryWith(nested), 'src/main.ts'), 'builds/one')).rejects.toThrow(
      /late.ts loads .*later.ts late, and is loaded late itself/,
    );
  });
});
