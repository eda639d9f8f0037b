import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster } from '@trireme/cluster/node';
import { services } from '@trireme/schema/resources';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createProgram } from '../../program.ts';

async function trireme(line: string): Promise<string> {
  const lines: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((text) => lines.push(text));
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await createProgram().parseAsync(line.split(' '), { from: 'user' });
  return lines.join('\n');
}

it('names a write in the cluster of $KUBECONFIG, reverts only that one, and lets the owner apply again', async () => {
  await using cluster = await createCluster({ https: true, nodes: 0 });
  const directory = mkdtempSync(join(tmpdir(), 'blame-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'config'), cluster.kubeconfig);
  vi.stubEnv('KUBECONFIG', join(directory, 'config'));
  const [client, metadata] = [cluster.client.resource(services), { namespace: 'default', name: 'db' }];
  const apply = (externalName: string) => {
    const body = { apiVersion: 'v1', kind: 'Service', metadata, spec: { type: 'ExternalName', externalName } };
    return client.patch(metadata, { type: 'apply', body }, { fieldManager: 'owner' });
  };
  await apply('db.test');
  const broken = await client.patch(
    metadata,
    { type: 'merge', body: { spec: { externalName: '10.1.2.3' } } },
    { fieldManager: 'editor' },
  );
  const revision = broken.metadata.resourceVersion;

  await expect
    .poll(() => trireme('blame svc/db'))
    .toMatch(
      new RegExp(
        `This write caused it.*service/db updated by \\S+ \\(editor\\).*\\+ +externalName: 10.1.2.3.*--revert ${revision}$`,
        's',
      ),
    );
  await expect(trireme('blame svc/db --revert 1')).rejects.toThrow('nothing was changed');
  expect(JSON.parse(await trireme(`blame svc db -o json --revert ${revision}`))).toMatchObject({
    verdict: 'confirmed',
    reverted: true,
  });
  expect((await client.get(metadata)).spec?.externalName).toBe('db.test');
  await apply('next.test');
  expect(JSON.parse(await trireme('why -o json'))).toMatchObject({ problems: [], examined: { services: 2 } });
});
