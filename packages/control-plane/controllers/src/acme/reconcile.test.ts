import { objectKey } from '@trireme/api-machinery';
import { dayMs, hourMs, minuteMs, toBase64, utf8 } from '@trireme/base';
import { gatewayController } from '@trireme/gateway-api';
import { triremeIngressClass } from '@trireme/http-routing';
import type { AcmeClient, AcmeFailure } from '@trireme/ports';
import { acmeProblemOf, readAcmeState } from '@trireme/rules/acme';
import type { ApiObject } from '@trireme/schema';
import type { ConfigMap, Secret } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import type { Action, Failure } from '../controller.ts';
import { createView, describePlan } from '../testing/index.ts';
import { createAcmeController } from './reconcile.ts';
import { wantedCertificates } from './wanted-certificates.ts';

const objectOf = (apiVersion: string, kind: string, name: string, rest: object, annotations = {}): ApiObject => ({
  ...{ apiVersion, kind, metadata: { name, namespace: 'default', annotations } },
  ...rest,
});
const ingress = (tls: object = {}, annotations = {}, ingressClassName = 'trireme') => {
  const spec = { ingressClassName, rules: [{ host: 'a.shop.org' }], tls: [{ secretName: 'tls', ...tls }] };
  return objectOf('networking.k8s.io/v1', 'Ingress', 'shop', { spec }, annotations);
};
const gateway = (port: number, namespace?: string) => {
  const tls = { certificateRefs: [{ group: '', kind: 'Secret', name: 'tls', namespace }] };
  const listeners = [
    { name: 'http', protocol: 'HTTP', port },
    { name: 'https', protocol: 'HTTPS', port: 443, hostname: 'g.shop.org', tls },
  ];
  return objectOf('gateway.networking.k8s.io/v1', 'Gateway', 'shop', { spec: { gatewayClassName: 'own', listeners } });
};
const classes = [
  triremeIngressClass,
  objectOf('gateway.networking.k8s.io/v1', 'GatewayClass', 'own', { spec: { controllerName: gatewayController } }),
];
const ownSecret = objectOf('v1', 'Secret', 'tls', { data: { 'tls.crt': 'bWluZQ==' } });
const issuer = { 'cert-manager.io/cluster-issuer': 'x' };
const certificate = objectOf('cert-manager.io/v1', 'Certificate', 'x', { spec: { secretName: 'tls' } });
const wildcard = ingress({ hosts: ['*.shop.org', 'a.shop.org'] });
const unnamed = ingress({ secretName: undefined });
const resolver = { 'traefik.ingress.kubernetes.io/router.tls.certresolver': 'le' };
const resolved = { ...ingress({}, resolver), spec: { ingressClassName: 'traefik', rules: [{ host: 'a.shop.org' }] } };
const store = [
  objectOf('traefik.io/v1alpha1', 'TLSStore', 'default', { spec: { defaultCertificate: { secretName: 'all' } } }),
  objectOf('v1', 'Secret', 'all', { data: { 'tls.crt': toBase64(utf8('*.shop.org')), 'tls.key': 'bWluZQ==' } }),
];
const hostsOf = (text: string) => [text];

it.each<[string, readonly ApiObject[], RegExp, string?]>([
  ['all hosts that share a Secret', [ingress(), gateway(80)], /^default\/tls a.shop.org,g.shop.org$/],
  ['an entry without a Secret', [unnamed], /^default\/shop-acme-tls a.shop.org$/],
  ['none for such an entry under a wildcard', [unnamed, ingress({ hosts: ['*.shop.org'] }), ownSecret], /^$/],
  ["for Traefik's resolver", [resolved], /^default\/shop-acme-tls a.shop.org$/],
  ['only the named Secret beside a resolver', [ingress({}, resolver)], /^default\/tls a.shop.org$/],
  ['none under the default certificate', [resolved, ingress(), ...store], /^$/],
  ['all hosts if the default lacks one', [ingress({ hosts: ['a.shop.org', 'b.org'] }), ...store], /a.shop.org,b.org$/],
  ['for a Gateway under the default', [gateway(80), ...store], /tls g.shop.org$/],
  ["none for a user's Secret", [ingress(), ownSecret], /^$/],
  ['none for another class', [ingress({}, {}, 'other')], /^$/],
  ['none if any user names an issuer', [ingress(), ingress({}, issuer, 'other')], /^$/],
  ["none for cert-manager's Certificate", [ingress(), certificate], /^$/],
  ['none after an opt-out', [ingress({}, { 'trireme.dev/acme': 'off' })], /^$/],
  ['none in another namespace', [gateway(80, 'other')], /^$/],
  ['no wildcard by HTTP-01', [wildcard], /tls a.shop.org \*.shop.org is a wildcard/],
  ['only the wildcard by DNS-01', [wildcard], /tls \*.shop.org$/, 'desec'],
  ['no private name', [ingress({ hosts: ['nas.lan', 'shop.org'] })], /tls shop.org nas.lan is no public/],
  ['no host without port 80', [gateway(81)], /tls {2}g.shop.org needs a listener/],
])('orders %s', (_, objects, expected, dnsProvider) => {
  const ca = { directory: 'https://ca.test/.letsencrypt.org/', dnsProvider, hostsOf };
  const wanted = wantedCertificates(createView([...classes, ...objects]), ca);
  expect(wanted.map(({ key, hosts, obstacles }) => `${key} ${hosts} ${obstacles}`.trim()).join()).toMatch(expected);
});

const startMs = Date.UTC(2026, 0);
const secretKey = 'Secret default/tls';

/** Performs the controller's plans on a table, because months on a whole cluster would take too long. */
function createWorld(answer: () => AcmeFailure | undefined = () => undefined) {
  const keyOf = (object: ApiObject): string => `${object.kind} ${objectKey(object)}`;
  const objects = new Map([...classes, ingress()].map((each) => [keyOf(each), each]));
  const state = () => readAcmeState(objects.get('ConfigMap kube-system/trireme-acme') as ConfigMap);
  const facts = { nowMs: startMs, accounts: 0, refusesSecret: false, minutes: [] as number[] };
  const client: AcmeClient = {
    directory: 'https://ca.test/',
    hostsOf,
    createAccount: async () => ({ key: `k${++facts.accounts}`, thumbprint: `k${facts.accounts}` }),
    async order(key) {
      expect(state().thumbprint).toBe(key);
      expect(state().certificates[0]?.queuedMs).toBeLessThanOrEqual(facts.nowMs - 10_000);
      facts.minutes.push(Math.floor((facts.nowMs - startMs) / minuteMs));
      return answer() ?? { certificate: `c${facts.nowMs}`, key: 'key', expiresMs: facts.nowMs + 9 * dayMs };
    },
  };
  let controller = createAcmeController(client);
  const perform = async (actions: readonly Action[], failures: Failure[]): Promise<void> => {
    for (const action of actions) {
      if (action.type === 'call') await perform(await action.run(new AbortController().signal), failures);
      if (action.type === 'delete') objects.delete(`${action.ref.kind} ${objectKey({ metadata: action.target })}`);
      if (action.type !== 'create' && action.type !== 'update') continue;
      const { stringData = {}, ...object } = action.object as Secret;
      const encoded = Object.entries(stringData).map(([key, text]) => [key, toBase64(utf8(text))]);
      if (facts.refusesSecret && keyOf(object) === secretKey)
        failures.push({ action, reason: 'Forbidden', message: 'quota' });
      else objects.set(keyOf(object), { data: Object.fromEntries(encoded), ...object } as Secret);
    }
  };
  const plan = (key: string) => controller.reconcile(key, createView([...objects.values()]), facts.nowMs);
  return Object.assign(facts, {
    objects,
    plan,
    problem: () => state().certificates.map(acmeProblemOf).join(),
    restart(next: AcmeClient | 'off' = client) {
      controller = createAcmeController(next);
    },
    async run(ms: number) {
      const endMs = facts.nowMs + ms;
      for (let steps = 0; facts.nowMs < endMs; steps++) {
        if (steps > 1000) throw new Error('the controller does not rest');
        const { actions, requeueAfterMs = ms, onFailure } = plan('orders');
        const failures: Failure[] = [];
        await perform(actions, failures);
        onFailure?.(failures);
        if (actions.length === 0 || failures.length > 0) facts.nowMs = Math.min(endMs, facts.nowMs + requeueAfterMs);
      }
    },
  });
}

it('renews after two thirds of the time, and orders at once for a new host', async () => {
  const world = createWorld();
  await world.run(7 * dayMs);
  world.objects.set('Ingress default/shop', ingress({ hosts: ['a.shop.org', 'b.shop.org'] }));
  await world.run(hourMs);
  expect(world).toMatchObject({ accounts: 1, minutes: [0, 6 * 1440, 7 * 1440] });
  world.restart('off');
  expect(describePlan(world.plan('orders'))).toEqual(['delete configmaps trireme-acme']);
});

it('leaves a Secret alone once a user has replaced its certificate', async () => {
  const world = createWorld();
  await world.run(hourMs);
  world.objects.set(secretKey, {
    ...(world.objects.get(secretKey) as Secret),
    data: { 'tls.crt': 'bWluZQ==' },
  } as Secret);
  await world.run(10 * dayMs);
  expect(world.minutes).toEqual([0]);
});

it('drops a certificate whose Secret a user has created during the order', async () => {
  const world = createWorld((): undefined => void world.objects.set(secretKey, ownSecret));
  await world.run(hourMs);
  expect(world.objects.get(secretKey)).toBe(ownSecret);
});

it.each<[AcmeFailure['failure'], number | undefined, readonly number[]]>([
  ['other', undefined, [0, 2, 10, 42]],
  ['rate-limited', undefined, [0, 60, 120, 180]],
  ['rate-limited', startMs + 3 * hourMs, [0, 180, 188, 220]],
  ['not-sent', undefined, [0, 2, 4, 6]],
])('waits after the failure %s (until %s), also across leaders', async (failure, retryMs, minutes) => {
  const world = createWorld(() => ({ failure, retryMs, message: 'refused' }));
  await world.run(minuteMs);
  expect(describePlan(world.plan('default/tls')).join()).toMatch(
    /Warning CertificateFailed.*refused; the next attempt/,
  );
  world.restart();
  await world.run(4 * hourMs);
  expect(world.minutes.slice(0, 4)).toEqual(minutes);
});

it('waits after a crash during an order', async () => {
  const world = createWorld(() => expect.fail('crash'));
  for (let crashes = 0; crashes < 3; crashes++, world.restart())
    await expect(world.run(hourMs)).rejects.toThrow('crash');
  expect(world.minutes).toEqual([0, 2, 10]);
});

it('replaces an account that the CA does not know', async () => {
  const answers: AcmeFailure[] = [{ failure: 'no-account', message: 'unknown' }];
  const world = createWorld(() => answers.pop());
  await world.run(hourMs);
  expect([world.accounts, world.objects.has(secretKey), world.problem()]).toEqual([2, true, '']);
});

it('repeats a refused write without a new order', async () => {
  const world = createWorld();
  world.refusesSecret = true;
  await world.run(3 * hourMs);
  expect(world.problem()).toBe('write the Secret: quota');
  world.refusesSecret = false;
  await world.run(hourMs);
  expect([world.minutes, world.objects.has(secretKey), world.problem()]).toEqual([[0], true, '']);
});

it('pauses if the Secret is deleted again and again', async () => {
  const world = createWorld();
  for (let round = 0; round < 6; round++, world.objects.delete(secretKey)) await world.run(hourMs);
  expect([world.minutes, world.problem()]).toEqual([[0, 60, 120], expect.stringContaining('3 times in a week')]);
});
