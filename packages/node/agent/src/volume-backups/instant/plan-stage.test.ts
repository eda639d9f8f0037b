import { expect, it } from 'vitest';
import { chooseQuietPaths, type Entry, listingOf, planStage, stagedAfter } from './plan-stage.ts';

const file: Entry = {
  path: './a',
  isDirectory: false,
  isQuiet: false,
  id: '1:2',
  ctime: '100',
  shape: 'f 1 100',
  diskBytes: 1,
};
const tree = (...entries: readonly Entry[]) => listingOf([{ ...file, path: '.', isDirectory: true }, ...entries]);

it.each([
  ['is the same', {}, 0],
  ['was written, with its former size and mtime', { later: { ctime: '300' } }, 1],
  ['is another inode, as after two directories swapped their names', { later: { id: '1:3' } }, 1],
  ['was so young that a write can have kept its ctime', { listedAtMs: 101_000 }, 1],
  ['was copied only in part', { copy: { shape: 'f 0 200' } }, 1],
])(
  'copies a file again, or not, that %s',
  (_, facts: { later?: object; copy?: object; listedAtMs?: number }, count) => {
    const staged = stagedAfter(tree(file), facts.listedAtMs ?? 200_000, tree({ ...file, ...facts.copy }));
    const { remove, copy } = planStage(staged, tree({ ...file, ...facts.later }));
    expect([remove.length, copy.length]).toEqual([count, count]);
  },
);

it('never writes below a path that was staged as a link', () => {
  const [directory, inner] = [
    { ...file, isDirectory: true },
    { ...file, path: './a/b' },
  ];
  expect([...tree(file, directory, inner).keys()]).toEqual(['.', './a']);
  const plan = planStage(stagedAfter(tree(file), 200_000, tree(file)), tree(directory, inner));
  expect(plan).toEqual({ remove: ['./a'], directories: [directory], mountPoints: [], copy: [inner] });
});

it('chooses the outermost quiet paths', () => {
  const times = { '.': 9, './photos': 1, './photos/a': 1, './db': 9, './db/old': 1, './db/log': 9 };
  const trees = Object.entries(times).map(([path, changedMs]) => ({ path, changedMs }));
  expect(chooseQuietPaths(trees, 5)).toEqual(['./photos', './db/old']);
});
