import type { Table } from '@trireme/api-machinery';
import { describe, expect, it } from 'vitest';
import { columnsOf, fitColumns } from './columns.ts';
import { healthOf } from './health.ts';
import { kindsOf, titleOf } from './kinds.ts';
import { formatRoute, parseRoute } from './route.ts';
import { filterRows, judgedAt, keepPlaces, type Row, rowsOf, sortRows } from './rows.ts';
import { search } from './search.ts';
import { withFlags } from './with-flags.ts';

const served = (resource: string, kind: string, verbs = ['list']) => ({
  resource,
  responseKind: { kind },
  scope: 'Namespaced',
  verbs,
});
const kinds = kindsOf([
  {
    items: [
      {
        versions: [
          {
            version: 'v1',
            resources: [
              served('pods', 'Pod'),
              served('services', 'Service'),
              served('bindings', 'Binding', ['create']),
            ],
          },
        ],
      },
    ],
  },
  {
    items: [
      {
        metadata: { name: 'apps' },
        versions: ['v1', 'v1beta1'].map((version) => ({ version, resources: [served('deployments', 'Deployment')] })),
      },
    ],
  },
]);

function row(key: string, name: string, rest: object, metadata: object = {}): Row {
  const kind = kinds.get(key);
  const object = { ...rest, metadata: { name, namespace: 'shop', ...metadata } };
  return (kind && rowsOf(kind, { rows: [{ cells: [name], object }] } as unknown as Table)[0]) as Row;
}

const running = { status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } };
const waitingFor = (reason: string) => ({
  status: { phase: 'Pending', containerStatuses: [{ state: { waiting: { reason } } }] },
});
const names = (rows: readonly Row[]) => rows.map(({ name }) => name);
const pods = [
  row('pods', 'a', running, { labels: { app: 'web' } }),
  row('pods', 'b', waitingFor('ContainerCreating')),
  row('pods', 'c', waitingFor('ImagePullBackOff')),
];

describe('kinds', () => {
  it('are those that can be listed, in their preferred version', () => {
    expect([...kinds].map(([key, { version }]) => `${key} ${version}`)).toEqual([
      'pods v1',
      'services v1',
      'deployments.apps v1',
    ]);
  });
  it('have a plural with capitals', () => {
    expect(titleOf({ kind: 'NetworkPolicy', resource: 'networkpolicies' })).toBe('NetworkPolicies');
  });
});

describe('a route', () => {
  it('survives its address', () => {
    const open = { kind: 'clusterroles.rbac.authorization.k8s.io', namespace: '', name: 'system:a&b?#%' };
    const route = {
      view: 'pods',
      namespace: 'shop',
      filter: 'app=web !x+y',
      atMs: 1_700_000_000_123,
      fromMs: undefined,
      open,
      tab: 'logs',
    };
    expect(parseRoute(formatRoute(route))).toEqual(route);
  });
  it('is the home page for nonsense', () => {
    expect(formatRoute(parseRoute('#?at=never&open=%'))).toBe('#/');
  });
});

describe('health', () => {
  const deployment = (replicas: number, status: object) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    spec: { replicas },
    status,
  });
  const custom = (conditions: unknown) => ({ apiVersion: 'example.com/v1', kind: 'Pod', status: { conditions } });
  it.each([
    [deployment(2, { replicas: 2, updatedReplicas: 2, readyReplicas: 2 }), 'ok Ready'],
    [deployment(2, { replicas: 3, updatedReplicas: 1, readyReplicas: 2 }), 'waiting Rolling out'],
    [deployment(2, { replicas: 2, updatedReplicas: 2, readyReplicas: 1 }), 'waiting Degraded'],
    [deployment(2, { conditions: [{ type: 'Progressing', reason: 'ProgressDeadlineExceeded' }] }), 'failing Stalled'],
    [deployment(0, {}), 'idle Scaled to 0'],
    [
      { apiVersion: 'v1', kind: 'Node', status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } },
      'failing No answer',
    ],
    [custom([{ type: 'Ready', status: 'False', reason: 'NoIssuer' }]), 'failing NoIssuer'],
    [custom('anything'), undefined],
    [custom([null, 3]), undefined],
  ])('of %j is %s', (object, expected) => {
    const health = healthOf({ ...object, metadata: { name: 'x' } });
    expect(health && `${health.level} ${health.word}`).toBe(expected);
  });

  it('of a pod that runs between crashes is trouble for ten minutes', () => {
    const lastState = { terminated: { exitCode: 137, finishedAt: '2026-01-01T00:00:00Z' } };
    const pod = row('pods', 'a', {
      status: { ...running.status, containerStatuses: [{ ready: true, state: { running: {} }, lastState }] },
    });
    expect([9, 11].map((minute) => judgedAt(pod, Date.UTC(2026, 0, 1, 0, minute)).health?.word)).toEqual([
      'Restarted',
      'Running',
    ]);
  });
});

describe('rows', () => {
  it('start with problems', () => {
    expect(names(sortRows(pods))).toEqual(['c', 'b', 'a']);
  });
  it.each([
    ['backoff', ['c']],
    ['!running', ['b', 'c']],
    ['app=web', ['a']],
    ['app=we', []],
    ['app!=web, shop', ['b', 'c']],
  ])('are filtered by %j', (filter, expected) => {
    expect(names(filterRows(pods, filter))).toEqual(expected);
  });
  it('keep their places under the pointer', () => {
    const kept = keepPlaces(pods, [row('pods', 'new', running), ...pods.slice(1).reverse()]);
    expect(kept.map(({ name, isGone }) => (isGone ? `(${name})` : name))).toEqual(['(a)', 'b', 'c', 'new']);
  });
});

describe('columns', () => {
  const definitions = ['Name', 'Ready', 'Status', 'Age', 'Node'].map((name) => ({
    name,
    type: 'string',
    format: '',
    description: '',
    priority: 0,
  }));
  const columns = columnsOf({ key: 'pods' }, { definitions, rows: pods, showsNamespace: true, hasUsage: true });
  it.each([
    [1200, ['Namespace', 'Status', 'Ready', 'Node', 'CPU', 'Memory', 'Age']],
    [560, ['Namespace', 'Status', 'Age']],
    [340, ['Status']],
  ])('fit into %i px', (width, expected) => {
    const fitted = fitColumns(columns, width, ['checkout-5bc5fb7b5c-2n7']);
    expect(fitted.map(({ label }) => label)).toEqual(expected);
    expect(fitted.reduce((sum, column) => sum + column.width, 0)).toBeLessThan(width - 190);
  });
});

it.each([
  ['po', 'Pods'],
  ['web', 'web'],
  ['deploy web', 'web'],
  ['pod/web', 'web-1'],
])('finds %j', (text, expected) => {
  const entries = [
    { title: 'postgres', note: '' },
    { title: 'web-1', note: 'Pod' },
    { title: 'web', note: 'Deployment' },
    { title: 'Pods', note: '', aliases: ['po'] },
  ];
  expect(search(entries, text)[0]?.title).toBe(expected);
});

it.each([
  ['kubectl debug helm -- sh', 'kubectl --context b debug helm -- sh'],
  ['HELM_DRIVER=configmap helm rollback shop 1', 'HELM_DRIVER=configmap helm --kube-context b rollback shop 1'],
  ['trireme undelete cm/a', 'trireme undelete cm/a --context b'],
  ['trireme get cm/a > F\nkubectl replace -f F', 'trireme get cm/a --context b > F\nkubectl --context b replace -f F'],
])('names the cluster in %j', (plain, named) => expect(withFlags(plain, ['--context', 'b'])).toBe(named));
