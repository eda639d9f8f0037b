import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Agent } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issue } from '@trireme/pki';
import { eventually, freePorts, type Running, run } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTrireme } from './run.ts';
import { type Access, send } from './send.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const valueBytes = 300_000;

/** A member on a small file system of its own. */
async function startMember(mountPoint: string): Promise<{ readonly member: Running; readonly access: Access }> {
  await run('mount', ['-t', 'tmpfs', '-o', 'size=90m', 'tmpfs', mountPoint]);
  const directory = join(mountPoint, 'server');
  const [apiPort, peerPort] = await freePorts(2);
  const listen = [
    ...['--listen', `127.0.0.1:${apiPort}`, '--peer-listen', `127.0.0.1:${peerPort}`],
    ...['--advertise-address', '127.0.0.1'],
  ];
  const member = startTrireme(['server', '--data-dir', directory, '--name', 'small', ...listen]);
  const secrets = await eventually('the member has its secrets', async () => {
    const text = readFileSync(join(directory, 'pki/cluster-secrets.json'), 'utf8');
    return JSON.parse(text) as { ca: { certificatePem: string; privateKeyPem: string } };
  });
  const admin = await issue(secrets.ca, {
    subject: { commonName: 'admin', organizations: ['system:masters'] },
    usages: ['client'],
    validDays: 1,
    nowMs: Date.now(),
  });
  const access = {
    server: `https://127.0.0.1:${apiPort}`,
    ca: secrets.ca.certificatePem,
    cert: admin.certificatePem,
    key: admin.privateKeyPem,
  };
  return { member, access };
}

describe.skipIf(process.env.E2E_SKIP)('a full disk', () => {
  it('refuses writes with a clear error, loses no data, and accepts writes again after space is freed', async () => {
    const mountPoint = mkdtempSync(join(tmpdir(), 'trireme-full-'));
    const { member, access } = await startMember(mountPoint);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(async () => {
      agent.destroy();
      await member.stop();
      await run('umount', [mountPoint]);
      rmSync(mountPoint, { recursive: true, force: true });
    });
    const write = (name: string, bytes: number) =>
      send(access, agent, 'POST', configMaps, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name },
        // Random, so that the file system cannot compress it.
        data: { value: randomBytes(bytes).toString('base64') },
      });
    await eventually('the member is ready', async () => {
      const ready = await send(access, agent, 'GET', '/readyz');
      return ready.status === 200 ? true : undefined;
    });

    const acknowledged: string[] = [];
    let refusal = '';
    for (let i = 0; i < 400 && refusal === ''; i++) {
      const answer = await write(`big-${i}`, valueBytes);
      if (answer.status === 201) acknowledged.push(`big-${i}`);
      else refusal = answer.body;
    }
    expect(acknowledged.length).toBeGreaterThan(10);
    expect(JSON.parse(refusal)).toMatchObject({
      kind: 'Status',
      status: 'Failure',
      // The write that met the full disk may still succeed later; the writes after it may not.
      message: expect.stringMatching(/out of space|disk is full/),
    });
    const next = await write('refused', 10);
    expect(JSON.parse(next.body)).toMatchObject({ message: expect.stringContaining('out of space') });
    const list = await send(access, agent, 'GET', configMaps);
    const there = new Set(
      (JSON.parse(list.body) as { items: { metadata: { name: string } }[] }).items.map((item) => item.metadata.name),
    );
    expect(acknowledged.filter((name) => !there.has(name))).toEqual([]);

    await run('mount', ['-o', 'remount,size=400m', mountPoint]);
    await eventually('writes are taken again', async () =>
      (await write('after', 10)).status === 201 ? true : undefined,
    );
  });
});
