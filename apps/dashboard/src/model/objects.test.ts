import type { ApiObject } from '@trireme/schema';
import type { Finding } from '@trireme/why';
import { groupProblems } from '@trireme/why/problems';
import { describe, expect, it } from 'vitest';
import type { Kind } from './kinds.ts';
import { piecesOf } from './log-text.ts';
import { evictionsOf, remove, replace, revisionsOf } from './operations.ts';
import { podsOf } from './pods-of.ts';
import { type Relation, relationsOf } from './relations.ts';
import { lastApplied, withoutSecrets } from './secrets.ts';

const object = (kind: string, name: string, rest: object = {}, metadata: object = {}): ApiObject => ({
  apiVersion: 'v1',
  kind,
  ...rest,
  metadata: { name, uid: name, ...metadata },
});
const ownedBy = (kind: string, name: string) => ({ ownerReferences: [{ kind, name, uid: name }] });
const roles = {
  key: 'roles.rbac.authorization.k8s.io',
  group: 'rbac.authorization.k8s.io',
  version: 'v1',
  resource: 'roles',
  kind: 'Role',
  namespaced: true,
} as Kind;

describe('relations', () => {
  const template = {
    metadata: { labels: { app: 'web' } },
    spec: { containers: [{ envFrom: [{ secretRef: { name: 'keys' } }] }] },
  };
  const all = [
    object('Ingress', 'door', { spec: { defaultBackend: { service: { name: 'front' } } } }),
    object('Service', 'front', { spec: { selector: { app: 'web' } } }),
    object('Service', 'other', { spec: { selector: { app: 'db' } } }),
    object('Deployment', 'web', { spec: { template } }),
    object('ReplicaSet', 'new', { spec: { replicas: 2 } }, ownedBy('Deployment', 'web')),
    object('ReplicaSet', 'old', { spec: { replicas: 0 } }, ownedBy('Deployment', 'web')),
    object(
      'Pod',
      'a',
      { spec: { volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] } },
      ownedBy('ReplicaSet', 'new'),
    ),
    object('Pod', 'b', {}, ownedBy('ReplicaSet', 'new')),
  ];
  const text = (trees: readonly Relation[]): string =>
    trees
      .map(({ object, children }) => object.metadata.name + (children.length > 0 ? `(${text(children)})` : ''))
      .join(' ');
  it.each([
    [all[3], 'door(front(web(new(a(data) b) keys)))'],
    [all[7], 'door(front(web(new(b))))'],
    [object('Secret', 'keys'), 'door(front(web(keys)))'],
  ])('lead to an object and from it (%#)', (subject, expected) => {
    expect(text(relationsOf(subject as ApiObject, all))).toBe(expected);
  });
  it('end if objects own each other', () => {
    const [a, b] = [object('Job', 'a', {}, ownedBy('Job', 'b')), object('Job', 'b', {}, ownedBy('Job', 'a'))];
    expect(relationsOf(a, [b])).toEqual([]);
  });
});

it('groups problems by their first cause', () => {
  const finding = (
    kind: string,
    name: string,
    causes: readonly Finding[] = [],
    state: Finding['state'] = 'failing',
  ): Finding => ({ object: { apiVersion: 'v1', kind, name }, state, reason: 'R', message: '', causes });
  const secret = finding('Secret', 'keys');
  const problems = groupProblems([
    finding('Service', 'web', [finding('Pod', 'web-1-b')]),
    finding('Node', 'slow', [], 'waiting'),
    finding('Deployment', 'web', [finding('Pod', 'web-1-a')]),
    ...['x', 'y', 'z'].map((name) => finding('Deployment', name, [finding('Pod', `${name}-1`, [secret])])),
    finding('Pod', 'fine', [], 'ok'),
  ]);
  expect(
    problems.map(({ cause, affected }) => `${cause.object.name}: ${affected.map((each) => each.object.kind)}`),
  ).toEqual(['keys: Deployment,Deployment,Deployment', 'web-1-a: Deployment,Service', 'slow: Node']);
});

describe('operations', () => {
  it('quote names for the shell, and escape them in paths', () => {
    const { command, write } = remove(roles, object('Role', "a'; rm $x", {}, { namespace: 'shop' }));
    expect(command).toBe("kubectl delete 'roles.rbac.authorization.k8s.io/a'\\''; rm $x' -n shop");
    expect(write.path).toBe("/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles/a'%3B%20rm%20%24x");
  });
  it.each([
    [{ spec: 1, status: 2 }, '2'],
    [{ spec: 2, status: 1 }, '1'],
  ])('replace an object that is now %j at version %s', (now, resourceVersion) => {
    const original = object('Role', 'a', { spec: 1, status: 1 }, { resourceVersion: '1' });
    const { write } = replace(roles, original, original, object('Role', 'a', now, { resourceVersion: '2' }));
    expect(write.body).toMatchObject({ metadata: { resourceVersion } });
  });
  it('find revisions in ReplicaSets and ControllerRevisions of the owner', () => {
    const template = { metadata: { labels: { app: 'web', 'pod-template-hash': '1' } } };
    const annotations = { 'deployment.kubernetes.io/revision': '9' };
    const revisions = revisionsOf(object('Deployment', 'web'), [
      object('ReplicaSet', 'a', { spec: { template } }, { annotations, ...ownedBy('Deployment', 'web') }),
      object('ReplicaSet', 'b', { spec: { template } }, { annotations, ...ownedBy('Deployment', 'other') }),
      object(
        'ControllerRevision',
        'c',
        { revision: 10, data: { spec: { template: { ...template, $patch: 'replace' } } } },
        ownedBy('Deployment', 'web'),
      ),
    ]);
    expect(revisions.map(({ number, template }) => [number, template])).toEqual(
      [10, 9].map((number) => [number, { metadata: { labels: { app: 'web' } } }]),
    );
  });
  it('drain all pods but those of DaemonSets', () => {
    const evictions = evictionsOf([object('Pod', 'a'), object('Pod', 'b', {}, ownedBy('DaemonSet', 'd'))]);
    expect(evictions.map(({ pod }) => pod.metadata.name)).toEqual(['a']);
  });
});

it.each([
  [object('Pod', 'a'), { pod: 'a' }],
  [object('Service', 'a', { spec: { selector: { app: 'web' } } }), { labelSelector: 'app=web' }],
  [object('Service', 'a', { spec: { selector: {} } }), undefined],
  [object('Deployment', 'a', { apiVersion: 'example.com/v1', spec: { selector: 'x' } }), undefined],
])('selects the pods of %j', (given, expected) => {
  expect(podsOf(given)).toEqual(expected);
});

it("masks a Secret, also in kubectl's annotation", () => {
  const secret = object(
    'Secret',
    'a',
    { data: { key: 'aHVudGVy' } },
    { annotations: { [lastApplied]: '{"key":"aHVudGVy"}' } },
  );
  expect(JSON.stringify(withoutSecrets(secret))).not.toContain('aHVudGVy');
  expect(withoutSecrets(secret, object('Secret', 'a'))).toMatchObject({ data: { key: '•••••••• (new)' } });
});

it.each([
  ['\u001b[31mred\u001b[0m plain', 'ansi-red:red|: plain'],
  ['\u001b[2J\u001b]0;title\u0007\u202e<b>', ':␛[2J␛]0;title␇\ufffd<b>'],
  ['{"id":9007199254740993,"msg":"hi","level":"error"}', 'ansi-red:ERROR |:hi |faint:id=|muted:9007199254740993 '],
  ['{not json', ':{not json'],
])('shows the log line %j', (line, expected) => {
  expect(
    piecesOf(line)
      .map(({ style = '', text }) => `${style}:${text}`)
      .join('|'),
  ).toBe(expected);
});
