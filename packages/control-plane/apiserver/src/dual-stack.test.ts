import { beforeAll, describe, expect, it } from 'vitest';
import { type Answer, startTestServer, type TestServer } from './testing/harness.ts';

const services = '/api/v1/namespaces/default/services';
const networking = '/apis/networking.k8s.io/v1';
const [v4, v6] = ['10.96.0.0/16', 'fd00:10:96::/112'];
const clusters = { IPv4: v4, IPv6: 'FD00:10:96:0::/112', both: `${v4},${v6}`, 'IPv6 first': `${v6},${v4}` } as const;
const servers = new Map<string, TestServer>();

beforeAll(async () => {
  for (const [name, serviceCidr] of Object.entries(clusters)) {
    servers.set(name, await startTestServer({ options: { serviceCidr } }));
  }
});

const serverOf = (cluster: keyof typeof clusters): TestServer => servers.get(cluster) ?? expect.fail();
let count = 0;
const create = (test: TestServer, spec: object, name = `s${count++}`): Promise<Answer> =>
  test.ask('POST', services, {
    metadata: { name },
    spec: { ports: [{ port: 80 }], selector: { app: 'web' }, ...spec },
  });
/** 'SingleStack IPv4 10.96.x' with one word for each address, or the message of the error. */
const summary = ({ status, json }: Answer): string => {
  if (status >= 300) return String(json.message);
  const { ipFamilyPolicy, ipFamilies, clusterIPs } = (json.spec ?? {}) as unknown as Record<string, string[]>;
  const ranges = clusterIPs?.map((ip) => (ip.startsWith('10.96.') ? 'v4' : ip.startsWith('fd00:10:96::') ? 'v6' : ip));
  return `${ipFamilyPolicy} ${ipFamilies} ${ranges}`;
};

describe('a new Service', () => {
  const open = { clusterIP: 'None', selector: undefined };
  const notDual = 'this cluster is not configured for dual-stack services';
  it.each<[keyof typeof clusters, object, string]>([
    ['IPv4', {}, 'SingleStack IPv4 v4'],
    ['IPv6', {}, 'SingleStack IPv6 v6'],
    ['both', {}, 'SingleStack IPv4 v4'],
    ['IPv6 first', {}, 'SingleStack IPv6 v6'],
    ['both', { ipFamilies: ['IPv6'] }, 'SingleStack IPv6 v6'],
    ['both', { clusterIP: 'fd00:10:96::77' }, 'SingleStack IPv6 v6'],
    ['both', { clusterIP: 'None' }, 'SingleStack IPv4 None'],
    ['both', { clusterIP: 'None', ipFamilyPolicy: 'PreferDualStack' }, 'PreferDualStack IPv4,IPv6 None'],
    ['both', { ipFamilyPolicy: 'PreferDualStack' }, 'PreferDualStack IPv4,IPv6 v4,v6'],
    ['both', { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv6'] }, 'RequireDualStack IPv6,IPv4 v6,v4'],
    ['IPv6 first', { ipFamilyPolicy: 'RequireDualStack' }, 'RequireDualStack IPv6,IPv4 v6,v4'],
    ['IPv4', { ipFamilyPolicy: 'PreferDualStack' }, 'PreferDualStack IPv4 v4'],
    ['IPv4', open, 'RequireDualStack IPv4,IPv6 None'],
    ['IPv6', open, 'RequireDualStack IPv6,IPv4 None'],
    ['IPv4', { ipFamilyPolicy: 'RequireDualStack' }, `Invalid value: "RequireDualStack": ${notDual}`],
    ['IPv4', { ipFamilies: ['IPv6'] }, 'Invalid value: "IPv6": not configured on this cluster'],
    [
      'IPv4',
      { clusterIP: 'fd00:10:96::1' },
      'Invalid value: ["fd00:10:96::1"]: IPv6 is not configured on this cluster',
    ],
    [
      'both',
      { ipFamilies: ['IPv4', 'IPv6'] },
      "Invalid value: \"SingleStack\": must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified",
    ],
  ])('of a cluster with %s and %j', async (cluster, spec, expected) => {
    expect(summary(await create(serverOf(cluster), spec))).toContain(expected);
  });
});

describe('an update', () => {
  const change = async (name: string, spec: object): Promise<Answer> => {
    const headers = { 'content-type': 'application/merge-patch+json' };
    return await serverOf('both').ask('PATCH', `${services}/${name}`, { spec }, { headers });
  };

  it('adds and releases the second address', async () => {
    const test = serverOf('both');
    const first = (await create(test, {}, 'grows')).json.spec?.clusterIP;
    const grown = await change('grows', { ipFamilyPolicy: 'RequireDualStack' });
    expect(summary(grown)).toBe('RequireDualStack IPv4,IPv6 v4,v6');
    expect(grown.json.spec?.clusterIP).toBe(first);
    const second = grown.json.spec?.clusterIPs?.[1];
    const path = `${networking}/ipaddresses/${second}`;
    expect((await test.ask('GET', path)).json.metadata?.labels).toMatchObject({
      'ipaddress.kubernetes.io/ip-family': 'IPv6',
    });
    expect(summary(await change('grows', { clusterIPs: [first] }))).toContain(
      "must be 'SingleStack' to release the secondary cluster IP",
    );
    expect(summary(await change('grows', { ipFamilyPolicy: 'SingleStack' }))).toBe('SingleStack IPv4 v4');
    expect((await test.ask('GET', path)).status).toBe(404);
  });

  it('cannot change the first family', async () => {
    await create(serverOf('both'), { ipFamilyPolicy: 'PreferDualStack' }, 'stays');
    expect(summary(await change('stays', { ipFamilies: ['IPv6', 'IPv4'] }))).toContain('expected an IPv6 value');
  });

  it('of another field keeps the addresses', async () => {
    const { json } = await create(serverOf('both'), { ipFamilyPolicy: 'PreferDualStack' }, 'kept');
    const changed = await change('kept', { selector: { app: 'other' } });
    expect(changed.json.spec?.clusterIPs).toEqual(json.spec?.clusterIPs);
  });
});

it('the Service kubernetes has the first address of the primary range', async () => {
  const found = await serverOf('IPv6 first').ask('GET', `${services}/kubernetes`);
  expect(found.json.spec).toMatchObject({ clusterIP: 'fd00:10:96::1', ipFamilies: ['IPv6'] });
});

it('a cluster that gains a second range extends its ServiceCIDR, and Services keep their addresses', async () => {
  const before = await startTestServer({ options: { serviceCidr: v4 } });
  await create(before, { ipFamilyPolicy: 'PreferDualStack' }, 'old');
  const after = await startTestServer({
    kv: before.kv,
    time: before.time,
    seed: 2,
    options: { serviceCidr: `${v4},${v6}` },
  });
  const { json } = await after.ask('GET', `${networking}/servicecidrs/kubernetes`);
  expect(json.spec?.cidrs).toEqual([v4, v6]);
  const old = await after.ask('PUT', `${services}/old`, {
    ...(await after.ask('GET', `${services}/old`)).json,
    metadata: { name: 'old', labels: { a: 'b' } },
  });
  expect(summary(old)).toBe('PreferDualStack IPv4 v4');
  expect(summary(await create(after, { ipFamilyPolicy: 'PreferDualStack' }))).toBe('PreferDualStack IPv4,IPv6 v4,v6');
});

it.each(['10.96.0.0/16,10.97.0.0/16', 'fd00::/48', 'none'])('the range %s is refused', async (serviceCidr) => {
  await expect(startTestServer({ options: { serviceCidr } })).rejects.toThrow('read the service range');
});

it.each([
  ['IPv4', 422],
  ['both', 200],
] as const)('a headless Service with both families gains a selector in the cluster %s: %i', async (cluster, code) => {
  const test = serverOf(cluster);
  const { json } = await create(test, { clusterIP: 'None', selector: undefined }, 'selecting');
  const spec = { ...json.spec, selector: { app: 'web' } };
  expect((await test.ask('PUT', `${services}/selecting`, { ...json, spec })).status).toBe(code);
});
