import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltInStorage } from '@trireme/ports';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createReplicatedData, withRestoreGuard } from './replicated-data.ts';

function createVolume(volumeContext = {}) {
  // In memory, because the restore waits for the whole disk.
  const root = mkdtempSync('/dev/shm/trireme-replicated-');
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [mount, source, kept] = [join(root, 'mount'), join(root, 'source'), join(root, 'kept')];
  mkdirSync(join(mount, '.former'), { recursive: true });
  mkdirSync(source, { mode: 0o700 });
  writeFileSync(join(source, 'restored'), '');
  const data = createReplicatedData(() => ({ use: (_, work) => work(mount) }));
  const driver = { publish: async () => undefined, unpublish: async () => undefined } as unknown as BuiltInStorage;
  const publish = withRestoreGuard(driver, async () => 'it is coming').publish as (request: object) => Promise<void>;
  return {
    ...{ mount, source, kept, data },
    startPod: () => publish({ volumeId: 'db', targetPath: mount, volumeContext }),
    restore: (check: () => Promise<unknown>) => data.replace('db', source, kept, check),
  };
}

describe.runIf(process.platform === 'linux')('the restore of a replicated volume', () => {
  it('replaces the files in place, keeps the former, and lets no pod in meanwhile', async () => {
    const { mount, kept, restore, startPod } = createVolume();
    const { ino } = statSync(mount);
    await restore(() => expect(startPod()).rejects.toThrow('has not ended'));
    expect([readdirSync(mount), readdirSync(kept)]).toEqual([['restored'], ['.former']]);
    expect(statSync(mount)).toMatchObject({ ino, mode: 0o40700 });
    await startPod();
  });

  it('keeps the pods of an undeleted claim from the empty volume, and fills no other', async () => {
    const { mount, source, data, startPod } = createVolume({ 'trireme.dev/restore-from': '4f1c' });
    await expect(data.fill('db', source)).rejects.toThrow('got files');
    rmSync(join(mount, '.former'), { recursive: true });
    await expect(startPod()).rejects.toThrow('it is coming');
    await data.fill('db', source);
    await startPod();
    expect(readdirSync(mount)).toEqual(['restored']);
  });

  it('changes nothing if a pod has come first', async () => {
    const { mount, restore } = createVolume();
    await expect(restore(() => Promise.reject(new Error('in use')))).rejects.toThrow('in use');
    expect(readdirSync(mount)).toEqual(['.former']);
  });

  it('leaves a volume that is not saved after an interruption, until it is repeated', async () => {
    const { mount, data, restore } = createVolume();
    const read = () => data.read('db', async (directory) => readdirSync(directory));
    writeFileSync(join(mount, '.trireme-restoring'), '');
    await restore(() => Promise.reject(new Error('in use'))).catch(() => undefined);
    await expect(read()).rejects.toThrow('repeat trireme backup restore-claim');
    await restore(async () => undefined);
    expect(await read()).toEqual(['restored']);
  });
});
