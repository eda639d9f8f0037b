import { expect, it } from 'vitest';
import { settingsWithKey } from '../table.ts';
import { k3sKeys } from './k3s-keys.ts';
import { isK3sConfig, translateK3sConfig } from './translate-k3s-config.ts';

it.each<[Record<string, unknown>, object, string]>([
  [
    { disable: ['traefik', 'servicelb, coredns'] },
    { ingress: 'off', 'load-balancer': 'off' },
    'translated translated ignored',
  ],
  [{ disable: 'servicelb', 'load-balancer': '10.0.0.0/28' }, { 'load-balancer': '10.0.0.0/28' }, 'needless'],
  [{ 'cluster-cidr': ['10.42.0.0/16', 'fd01::/48'] }, { 'pod-cidr': '10.42.0.0/16,fd01::/48' }, 'translated'],
  [
    { 'disable-network-policy': false, rootless: 'false', 'tls-san': 'a,b' },
    { 'tls-san': ['a', 'b'] },
    'needless needless',
  ],
  [
    { server: 'https://a.test/', token: 'K10secret', 'data-dir': '/k3s' },
    { join: 'a.test:443' },
    'translated ignored ignored',
  ],
  [
    { debug: true, token: 'trireme.secret' },
    { 'log-level': 'debug', token: 'trireme.secret' },
    'translated translated',
  ],
  [{ 'bind-address': 'fd00::1', 'https-listen-port': 7443 }, { listen: '[fd00::1]:7443' }, 'translated translated'],
  [{ 'flannel-backend': 'wireguard-native' }, { 'node-routes': 'wireguard' }, 'translated'],
  [{ 'flannel-iface': 'wg0', 'vpn-auth': 'joinKey=secret', constructor: 'x' }, {}, 'refused refused unknown'],
  [
    { 'etcd-snapshot-schedule-cron': '0 */4 * * *', 'etcd-s3-secret-key': 'secret' },
    { 'backup-interval': '4h' },
    'translated ignored',
  ],
  [
    { 'kubelet-arg': ['--max-pods=9', 'max-pods=200', 'eviction-hard=a<1', 'eviction-hard=b<2', 'anonymous-auth'] },
    { 'max-pods': '200', 'eviction-hard': ['a<1', 'b<2'] },
    'translated translated translated translated ignored',
  ],
  [{ 'kube-apiserver-arg': [{ 'oidc-groups-prefix=oidc': null }] }, { 'oidc-groups-prefix': 'oidc:' }, 'translated'],
])('translates %j', (file, values, verdicts) => {
  const translation = translateK3sConfig(file);
  expect(isK3sConfig(file)).toBe(true);
  expect(translation.values).toEqual(values);
  expect(translation.notes.map(({ verdict }) => verdict).join(' ')).toBe(verdicts);
  expect(translation.notes.map(({ text }) => text).join()).not.toContain('secret');
});

it('lets a later file replace a value, or add to it', () => {
  const { values } = translateK3sConfig({ 'tls-san': 'a', 'node-name': 'a' }, { 'tls-san+': ['b'], 'node-name': 'b' });
  expect(values).toEqual({ 'tls-san': ['a', 'b'], 'node-name': 'b' });
});

it('translates only to settings that exist', () => {
  const { values } = translateK3sConfig(Object.fromEntries([...k3sKeys.keys()].map((key) => [key, 'true'])));
  expect(Object.keys(values).filter((key) => settingsWithKey(key).length === 0)).toEqual([]);
});

it("does not take a file with only Trireme's keys for k3s's", () => {
  expect(isK3sConfig({ 'data-dir': '/a', token: 'x', server: { name: 'a' }, 'disable-controller-manager': true })).toBe(
    false,
  );
});
