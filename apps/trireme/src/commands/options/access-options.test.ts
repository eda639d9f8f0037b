import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createMetrics } from '@trireme/base/metrics';
import { silentLogger } from '@trireme/ports';
import type { AccessOptions } from '@trireme/server';
import { followSettings, memberAccess, readAuthentication, readAuthorization } from '@trireme/server';
import { flagsFor, sectionOptions } from '@trireme/settings';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { Command } from 'commander';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { withSettingsOf } from '../config/setting-option.ts';

let directory: string;
const inDirectory = (name: string, text: string): string => {
  const file = join(directory, name);
  writeFileSync(file, text);
  return file;
};
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'access-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

function parsed(...args: readonly string[]): AccessOptions {
  const command = withSettingsOf('server', new Command().exitOverride());
  return sectionOptions('access', command.parse(args, { from: 'user' }).opts());
}

const oidc = ['--oidc-issuer-url', 'https://login.test', '--oidc-client-id', 'me'];

it('passes the options on to another process', () => {
  const args = [...oidc, '--oidc-required-claim', 'a=b', '--oidc-required-claim', 'c=d', '--anonymous-auth', 'false'];
  const options = parsed(...args);
  expect(parsed(...flagsFor('server', options))).toEqual(options);
  expect(options.oidcRequiredClaim).toEqual(['a=b', 'c=d']);
});

it("the flags for OpenID Connect have kube-apiserver's defaults", () => {
  const { jwt, signingAlgorithms } = readAuthentication(parsed(...oidc, '--oidc-groups-claim', 'groups'));
  expect(signingAlgorithms).toEqual(['RS256']);
  expect(jwt?.[0]).toMatchObject({
    issuer: { url: 'https://login.test', audiences: ['me'] },
    claimMappings: {
      username: { claim: 'sub', prefix: 'https://login.test#' },
      groups: { claim: 'groups', prefix: '' },
    },
  });
  const prefixOf = (...more: readonly string[]) =>
    readAuthentication(parsed(...oidc, ...more)).jwt?.[0]?.claimMappings.username.prefix;
  expect([prefixOf('--oidc-username-prefix', '-'), prefixOf('--oidc-username-claim', 'email')]).toEqual(['', '']);
});

const authentication = 'apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n';

it.each<[string, () => unknown, string]>([
  ['half of the flags', () => readAuthentication(parsed('--oidc-client-id', 'x')), 'must be specified together'],
  [
    'flags beside a file',
    () => readAuthentication({ ...parsed(...oidc), authenticationConfig: 'x' }),
    'authentication-config file and oidc-* flags are mutually exclusive',
  ],
  [
    'an unknown field',
    () => readAuthentication({ authenticationConfig: inDirectory('a', `${authentication}jwts: []\n`) }),
    'jwts: Forbidden: unknown field',
  ],
  [
    'another kind',
    () => readAuthorization({ authorizationConfig: inDirectory('b', authentication) }),
    'expected AuthorizationConfiguration of apiserver.config.k8s.io/v1, got AuthenticationConfiguration',
  ],
  [
    'a webhook without its file',
    () => readAuthorization(parsed('--authorization-mode', 'Node,Webhook')),
    "authorization-mode Webhook's authorization config file not passed",
  ],
  [
    'a repeated mode',
    () => readAuthorization(parsed('--authorization-mode', 'RBAC,RBAC')),
    'authorization-mode "RBAC" has mode specified more than once',
  ],
])('refuses %s', (_, read, message) => {
  expect(read).toThrow(message);
});

it('reads the webhook from a kubeconfig', () => {
  const kubeconfig = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'w', user: 'u' } }],
    clusters: [{ name: 'w', cluster: { server: 'https://127.0.0.1:8443/ask', 'certificate-authority-data': 'Q0E=' } }],
    users: [{ name: 'u', user: { token: 'secret' } }],
  };
  const authorizationWebhookConfigFile = inDirectory('webhook', JSON.stringify(kubeconfig));
  const settings = readAuthorization({ authorizationMode: 'RBAC,Webhook', authorizationWebhookConfigFile });
  expect(settings.authorizers?.map(({ name }) => name)).toEqual(['rbac', 'default']);
  expect(settings.webhookServers).toEqual({
    default: { url: 'https://127.0.0.1:8443/ask', caBundle: 'Q0E=', authorization: 'Bearer secret' },
  });
});

it('uses a changed file, and keeps the last settings if it has errors', async () => {
  const file = inDirectory('changing', authentication);
  const time = createVirtualTime();
  const reloads: string[] = [];
  const deps = { time, logger: silentLogger, reloaded: (status: string) => reloads.push(status) };
  const settings = followSettings(deps, file, () => readAuthentication({ authenticationConfig: file }));
  const first = settings();
  await time.advance(5000);
  expect(settings()).toBe(first);
  writeFileSync(file, `${authentication}anonymous: { enabled: false }\n`);
  await time.advance(5000);
  const second = settings();
  expect(second.anonymous).toEqual({ enabled: false });
  writeFileSync(file, 'kind: Nothing');
  await time.advance(5000);
  expect(settings()).toBe(second);
  expect(reloads).toEqual(['success', 'failure']);
});

it.each([
  [[], false],
  [['--enable-bootstrap-token-auth'], true],
  [['--enable-bootstrap-token-auth=false'], false],
])('accepts bootstrap tokens with %j: %s', (args, expected) => {
  const world = { time: createVirtualTime(), random: createSeededRandom(1), logger: silentLogger };
  const passedOn = parsed(...flagsFor('server', parsed(...args)));
  expect(memberAccess(world, 'm1', createMetrics(), passedOn).bootstrapTokens).toBe(expected);
});
