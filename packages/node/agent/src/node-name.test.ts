import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeNameOf } from './node-name.ts';

function dataDirWith(files: readonly string[]): string {
  const dataDir = mkdtempSync(join(tmpdir(), 'node-name-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  for (const file of files.map((each) => join(dataDir, 'nodes', each))) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '');
  }
  return dataDir;
}

it.each([
  [[], 'host'],
  [['old/node.json'], 'old'],
  [['old/kubelet/volumes'], 'old'],
  [['refused/node.key'], 'host'],
  [['old/node.json', 'host/node.key'], 'old'],
  [['old/node.json', 'host/node.json'], 'host'],
])('with the files %j, the node is %s', (files, name) => {
  expect(nodeNameOf({ dataDir: dataDirWith(files) }, 'host')).toBe(name);
});

it('asks for the name if the machine has been several nodes', () => {
  const dataDir = dataDirWith(['a/node.json', 'b/node.json']);
  expect(() => nodeNameOf({ dataDir }, 'host')).toThrow('Give --node-name');
  expect(nodeNameOf({ dataDir, nodeName: 'b' }, 'host')).toBe('b');
});
