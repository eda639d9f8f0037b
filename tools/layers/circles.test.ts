import { describe, expect, it } from 'vitest';
import type { WorkspacePackage } from './check.ts';
import { circlesIn } from './circles.ts';

const packageOf = (packageName: string): WorkspacePackage => ({
  packageName,
  group: 'api',
  entryPoints: new Map(),
  scope: 'shared',
  layer: 'base',
  directories: [],
  dependencies: new Set(),
});

/** `imports`: 'a > b c' is a file a.ts that imports b.ts and c.ts. */
const circlesOf = (...imports: readonly string[]): readonly (readonly string[])[] =>
  circlesIn(
    imports.map((line) => {
      const [path = '', targets = ''] = line.split(' > ');
      const text = targets.split(' ').map((target) => `import type { X } from './${target}.ts';`);
      return { owner: packageOf('x'), path: `src/${path}.ts`, text: text.join('\n') };
    }),
  );

describe('circles', () => {
  it.each([
    ['none in a ladder with a shortcut', ['a > b c', 'b > c', 'c > '], []],
    ['two files', ['a > b', 'b > a'], [['x/src/a.ts', 'x/src/b.ts']]],
    ['a long way round, entered from outside', ['o > b', 'a > b', 'b > c', 'c > a d', 'd > '], [['a', 'b', 'c']]],
    ['two that touch are one', ['a > b c', 'b > a', 'c > a'], [['a', 'b', 'c']]],
    [
      'two that do not',
      ['a > b', 'b > a c', 'c > d', 'd > c'],
      [
        ['c', 'd'],
        ['a', 'b'],
      ],
    ],
    ['a test may look at what it tests', ['a > a.test', 'a.test > a'], []],
  ])('%s', (_, imports, expected) => {
    const names = expected.map((circle) => circle.map((name) => (name.includes('/') ? name : `x/src/${name}.ts`)));
    expect(circlesOf(...imports)).toEqual(names);
  });

  it('distinguishes files of the same name in two packages', () => {
    const file = (name: string, path: string, target: string) => ({
      owner: packageOf(name),
      path,
      text: `export * from './${target}.ts';`,
    });
    expect(circlesIn([file('x', 'src/a.ts', 'b'), file('y', 'src/b.ts', 'a')])).toEqual([]);
  });
});
