import { expect, it } from 'vitest';
import type { ChartSpec } from './helm-kinds.ts';
import { planInstall } from './plan-install.ts';

const data = {
  username: 'ann',
  password: 'hunter2',
  v: 'a: 3',
  '.dockerconfigjson': '{"auths":{},"credsStore":"program"}',
};
const repo = 'https://charts.test';

function plan(spec: ChartSpec, hasEgress = true) {
  const chart = { apiVersion: '', kind: '', metadata: { name: 'shop', namespace: 'default' }, spec };
  const config = spec.values && { ...chart, spec: { valuesContent: 'a: 4' } };
  return planInstall({ chart, config, secrets: new Map([['s', { uid: '1', data }]]), cas: [] }, { hasEgress });
}

it.each<[ChartSpec, string]>([
  [
    { chart: 'stable/web', repo, version: '--debug' },
    '--version=--debug --repository-config=repo.json -- shop repo/web',
  ],
  [{ chart: 'web', repo: 'oci://r.test/a/' }, '-- shop oci://r.test/a/web'],
  [
    { chartContent: 'YQ==\n', set: { b: 'x,y\\,z', a: 1, c: 'True', d: '1' } },
    '--set=a=1 --set-string=b=x\\,y\\,z --set=c=True --set-string=d=1 -- shop ./chart.tgz',
  ],
])('installs %j', (spec, end) => {
  expect(plan(spec).commands.at(-1)?.join(' ')).toContain(end);
});

it.each<[ChartSpec, string]>([
  ...['/srv/chart', '../chart', '--debug', 'file:///srv/chart', 'https://a/../../chart', ''].map(
    (chart): [ChartSpec, string] => [{ chart, repo }, 'must be a URL'],
  ),
  [{ chart: 'web' }, 'must be a URL'],
  [{ chart: 'web', repo: 'file:///srv' }, 'must be a URL'],
  [{ chart: 'https://%{KUBERNETES_API}%/static/charts/traefik.tgz' }, 'only k3s serves'],
  [{ chart: 'web', repo: 'http://127.0.0.1@charts.test' }, 'egress is off, so charts.test'],
  [
    { chartContent: 'YQ==', valuesSecrets: [{ name: 's', keys: ['constructor'] }] },
    'the Secret s with the key constructor',
  ],
])('refuses %j', (spec, message) => {
  expect(() => plan(spec, false)).toThrow(message);
});

it('gives the values in the order of k3s', () => {
  const valuesSecrets = [
    { name: 's', keys: ['v'] },
    { name: 'absent', keys: ['v'], ignoreUpdates: true },
  ];
  const { files = {} } = plan({ chartContent: 'YQ==', valuesContent: 'a: 1', values: { a: 2 }, valuesSecrets });
  expect(Object.values(files).slice(1)).toEqual(['a: 1', '{"a":2}', 'a: 3', 'a: 4']);
});

it('keeps passwords off the command line, and programs out of the logins', () => {
  expect(plan({ chart: 'web', repo, authSecret: { name: 's' } }).commands.join()).not.toContain('hunter2');
  expect(plan({ chart: 'oci://r.test/web', dockerRegistrySecret: { name: 's' } }).files?.['logins.json']).toBe(
    '{"auths":{}}',
  );
});
