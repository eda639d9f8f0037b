import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeFiles } from '@trireme/adapter-node-os';
import type { NodeFiles } from '@trireme/ports';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { shareWithGroup } from '../src/host/volumes/share-with-group.ts';
import { resolveSubPath } from '../src/host/volumes/sub-path.ts';

describe.runIf(process.platform === 'linux')('the files that containers make on a real disk', () => {
  const files = createNodeFiles();
  const gid = process.getuid?.() === 0 ? 2000 : (process.getgid?.() ?? 0);
  let directory = '';
  const sh = (script: string): string =>
    execFileSync('bash', ['-ec', `umask 077; ${script}`], { cwd: directory, encoding: 'utf8' }).trim();

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'file-names-'));
    sh(String.raw`mkdir -p node volume/$'d\351'; touch node/a volume/$'d\351/f\377' volume/$'\357\273\277'`);
  });
  afterEach(async () => {
    for (const mount of await files.mountsBelow(directory)) await files.unmount(mount);
    sh('rm -rf "$PWD"');
  });

  it('get the fsGroup, whatever their names are, but not the target of a link', async () => {
    sh('ln -s ../node/a volume/link');
    const before = sh('stat -c %g:%a node/a');
    await shareWithGroup(files, `${directory}/volume`, gid);
    expect(sh(String.raw`find volume -printf '%G:%m\n' | sort`).split('\n')).toEqual(
      ['2770', '2770', '660', '660', '777'].map((mode) => `${gid}:${mode}`),
    );
    expect(sh('stat -c %g:%a node/a')).toBe(before);
  });

  it('give no file of the node to the fsGroup if a directory becomes a link meanwhile', async () => {
    sh('rm -r volume/*; mkdir volume/d; touch volume/d/a');
    const list: NodeFiles['list'] = async (path) => {
      const names = await files.list(path);
      if (names.includes('a')) sh('mv volume/d volume/e; ln -s ../node volume/d');
      return names;
    };
    await shareWithGroup({ ...files, list }, `${directory}/volume`, gid);
    expect(sh('stat -c %a node/a volume/e/a')).toBe('600\n660');
  });

  it('are found as a subPath behind a link', async () => {
    sh(String.raw`ln -s $'d\351' volume/link`);
    const request = {
      directory: `${directory}/volume`,
      subPath: 'link',
      target: `${directory}/target`,
      isWritten: false,
    };
    // Without this, the test would need the right to mount.
    const { pinBelow: _, ...unpinned } = files;
    const path = await resolveSubPath(unpinned, request);
    expect([await files.list(path ?? ''), await files.list(path ?? '', 2)]).toEqual([['f\udcff'], ['f\udcff']]);
  });

  it('are measured and removed, also below the longest path', async () => {
    sh('cd volume; name=$(printf %0200d 0); for i in {1..25}; do mkdir $name; cd $name; done');
    expect(await files.usedBytes?.(`${directory}/volume`)).toBeGreaterThanOrEqual(0);
    await files.remove(`${directory}/volume`);
    expect(await files.list(directory)).toEqual(['node']);
  });
});
