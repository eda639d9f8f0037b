import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHttpsServer } from '@trireme/adapter-http';
import { createSystemTime } from '@trireme/adapter-system';
import { joinToken, type NodeClaim, renewPath, signToken } from '@trireme/membership';
import { holdSecrets, joinRoutes, withMemberApi } from '@trireme/membership/host';
import { connectToMembers as connect, createSecrets, systemPki } from '@trireme/membership/node';
import { issue } from '@trireme/pki';
import { silentLogger } from '@trireme/ports';
import { createSeededRandom } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import type { AgentOptions } from '../agent-options.ts';
import { identifyNode } from './identify-node.ts';
import { expiryProblem, writeNodeIdentity } from './node-identity.ts';

const day = 86_400_000;

it('a node keeps its identity, and renews it without a token for a new address or expiring certificates', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-node-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const time = createSystemTime();
  const secrets = await createSecrets('test', createSeededRandom(1), time.now());
  const names = { ips: ['127.0.0.1'] };
  const serving = await issue(secrets.ca, {
    subject: { commonName: 's' },
    usages: ['server'],
    names,
    validDays: 1,
    nowMs: time.now(),
  });
  const asked: string[] = [];
  const members: string[] = [];
  const claims: NodeClaim[] = [];
  let aheadMs = 0;
  const routes = joinRoutes({
    time: { now: () => time.now() + aheadMs },
    pki: systemPki,
    held: holdSecrets(secrets, () => undefined),
    settings: {
      clusterName: 'test',
      network: { podCidr: '', serviceCidr: '10.96.0.0/16', dnsAddress: '', clusterDomain: '' },
    },
    hosts: { own: [], further: [] },
    endpoints: async () => members.map((member) => `https://${member}`),
    claimNode: async (claim) => void claims.push(claim),
    addMember: () => Promise.reject(new Error('not asked here')),
  });
  const handler = withMemberApi(
    {
      logger: silentLogger,
      tokens: { check: async () => 'valid' },
      recordRequest: (_request, answer) => answer(new Map()),
    },
    routes,
    async () => ({ status: 404, headers: {}, body: new Uint8Array() }),
  );
  const server = await createHttpsServer({
    handler: async (request, peer) => {
      asked.push(request.path);
      return handler(request, peer);
    },
    listen: [{ host: '127.0.0.1', port: 0 }],
    tls: { cert: serving.certificatePem, key: serving.privateKeyPem, clientCa: secrets.ca.certificatePem },
    logger: silentLogger,
  });
  onTestFinished(() => server.close(0));
  members.push(`127.0.0.1:${server.addresses[0]?.port}`);
  const token = joinToken(secrets.ca.certificatePem, 'agent', signToken(secrets.ca, 'agent', time.now() + day));
  const options = { join: members, token, joinTimeout: 5000 } as unknown as AgentOptions;
  const identify = (address: string, laterMs = 0, more: Partial<AgentOptions> = {}) =>
    identifyNode(
      { time: { ...time, now: () => time.now() + laterMs }, logger: silentLogger, connect },
      { ...options, ...more },
      directory,
      'n1',
      address,
    );

  const first = await identify('10.0.0.1');
  expect(await identify('10.0.0.1')).toEqual(first);
  const withoutToken = { join: [], token: '' };
  asked.length = 0;
  const moved = await identify('10.0.0.2', 0, withoutToken);
  expect(new X509Certificate(moved.kubeletServing).subjectAltName).toContain('10.0.0.2');
  // The name belongs to the machine's key.
  expect(claims.map(({ nodeKey }) => nodeKey)).toEqual([claims[0]?.nodeKey, claims[0]?.nodeKey]);
  const renewed = await identify('10.0.0.2', 340 * day, withoutToken);
  expect(renewed.kubeletServing).not.toBe(moved.kubeletServing);
  expect(asked).toEqual([renewPath, renewPath]);
  // A member whose clock is ahead issues certificates that are not valid yet. They still serve for a renewal.
  aheadMs = 300 * day;
  const early = await identify('10.0.0.2', 340 * day, withoutToken);
  aheadMs = 0;
  const startOf = ({ kubeletClient }: typeof early): number => Date.parse(new X509Certificate(kubeletClient).validFrom);
  expect(startOf(early)).toBeGreaterThan(time.now());
  expect(startOf(await identify('10.0.0.2', 0, withoutToken))).toBeLessThan(time.now());
  // So do expired ones, for the machine that still owns the name, and only if this cluster has signed them.
  const expiredFrom = async (ca: typeof secrets.ca) => {
    const subject = { commonName: 'system:node:n1', organizations: ['system:nodes'] };
    const old = await issue(ca, { subject, usages: ['client'], validDays: 365, nowMs: time.now() - 425 * day });
    const keys = { ...renewed.keys, kubeletClient: old.privateKeyPem };
    writeNodeIdentity(directory, { ...renewed, keys, kubeletClient: old.certificatePem });
    expect(expiryProblem(directory, time.now())).toContain('./trireme token');
    await identify('10.0.0.4', 0, withoutToken);
    return expiryProblem(directory, time.now()) === undefined;
  };
  expect(await expiredFrom(secrets.peerCa)).toBe(false);
  expect(await expiredFrom(secrets.ca)).toBe(true);
  expect(claims.map(({ mustOwnName }) => mustOwnName === true).slice(-2)).toEqual([false, true]);
  // While no member answers, the node continues with its certificates.
  writeNodeIdentity(directory, { ...renewed, endpoints: ['https://127.0.0.1:1'] });
  expect((await identify('10.0.0.3')).kubeletServing).toBe(renewed.kubeletServing);
  // The line that joins this cluster must not seem to work on a node of another one.
  const other = await createSecrets('other', createSeededRandom(3), time.now());
  writeNodeIdentity(directory, { ...renewed, caPem: other.ca.certificatePem });
  await expect(identify('10.0.0.2')).rejects.toThrow(`${directory} belongs to another cluster than the token`);
});

it('a node repeats an unanswered request with the same key', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-node-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const time = createSystemTime();
  // No server listens at this address.
  const options = { join: ['127.0.0.1:1'], token: `trireme.agent.${'0'.repeat(64)}.${'s'.repeat(32)}`, joinTimeout: 0 };
  const attempt = async (): Promise<string> => {
    const asked = identifyNode(
      { time, logger: silentLogger, connect },
      options as unknown as AgentOptions,
      directory,
      'n1',
      '::1',
    );
    await expect(asked).rejects.toThrow();
    return readFileSync(join(directory, 'node.key'), 'utf8');
  };
  expect(await attempt()).toBe(await attempt());
});

it('a new node without a token gets an error that names the command for it', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-node-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const deps = { time: createSystemTime(), logger: silentLogger, connect };
  await expect(
    identifyNode(deps, { join: [] } as unknown as AgentOptions, directory, 'n1', '10.0.0.1'),
  ).rejects.toThrow('./trireme token');
});
