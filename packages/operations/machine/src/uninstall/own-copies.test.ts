import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { copyOn, marked } from '@trireme/rules/testing';
import { expect, it, onTestFinished } from 'vitest';
import { findCopies } from './own-copies.ts';

const noteWith = (other: object, group?: string) => ({
  version: 1,
  assignment: { record: { copies: [copyOn('a', 'Paired'), other] }, peer: { isReady: true } },
  disk: { id: 1, group },
});

it.each([
  [/b last had a good copy/, noteWith(copyOn('b', 'Paired'), 'vg'), ['vg/pvc-1', 'vg/pvc-1-metadata']],
  [/^Warning: .* only good copy/, noteWith(marked(copyOn('b', 'Paired'))), []],
  [/^Warning: .* a later release/, { version: 2 }, []],
])('says %s', (words, note, logicalVolumes) => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-copies-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  expect(findCopies({ root, node: 'a' })).toEqual([]);
  mkdirSync(join(root, 'replicas/pvc-1'), { recursive: true });
  writeFileSync(join(root, 'replicas/pvc-1/copy.json'), JSON.stringify(note));
  expect(findCopies({ root, node: 'a' })).toEqual([{ text: expect.stringMatching(words), logicalVolumes }]);
});
