import { describe, expect, it } from 'vitest';
import {
  createAction,
  createApiClient,
  createInformerFactory,
  defineController,
  isStatus,
  sleep,
  startControllers,
  updateAction,
} from '../src/client.ts';
import { type Operator, type SimulateOptions, simulate, simulateProgram } from '../src/node/index.ts';
import { configmaps, type corev1, secrets } from '../src/resources.ts';

const namespace = 'default';
const isDone = ({ metadata }: corev1.Secret): boolean => metadata.labels?.done !== undefined;
const done = (secret: corev1.Secret) => ({ ...secret, metadata: { ...secret.metadata, labels: { done: '' } } });

/** For each Secret: a ConfigMap, and then a label. */
function operatorWith(bug: 'no-owner' | 'unguarded' | 'generated-name'): Operator {
  return async ({ transport, time, random, logger }) => {
    const client = createApiClient(transport, { time });
    const { lister } = createInformerFactory({ client, time, random, logger }).informer(secrets);
    const reconcile = async (secret: corev1.Secret): Promise<void> => {
      const { name, uid = '' } = secret.metadata;
      const ownerReferences = bug === 'no-owner' ? [] : [{ apiVersion: 'v1', kind: 'Secret', name, uid }];
      const map = { apiVersion: 'v1', kind: 'ConfigMap', data: { random: String(random.float()) } } as const;
      await client
        .resource(configmaps)
        .create(
          bug === 'generated-name'
            ? { ...map, metadata: { generateName: `${name}-`, namespace, ownerReferences } }
            : { ...map, metadata: { name, namespace, ownerReferences } },
        )
        .catch((error) => isStatus(error, 'AlreadyExists') || Promise.reject(error));
      const metadata = bug === 'unguarded' ? { name, namespace } : secret.metadata;
      await client.resource(secrets).update(done({ ...secret, metadata }));
    };
    for (; ; await sleep(time, 500))
      for (const secret of lister.list()) if (!isDone(secret)) await reconcile(secret).catch(() => undefined);
  };
}

const options: SimulateOptions = {
  seeds: 3,
  faults: ['conflicts'],
  faultsMs: 4000,
  settleMs: 10_000,
  cluster: { members: 1, nodes: 0 },
  async scenario({ apply }) {
    for (const name of ['a', 'b', 'c']) await apply(`{ apiVersion: v1, kind: Secret, metadata: { name: ${name} } }`);
  },
};

describe('the optional checks of simulate', () => {
  it.each([
    ['no-owner', 'has-owner', /"has-owner".*ConfigMap default\/a was created by the operator.*It needs no fault/s],
    [
      'unguarded',
      'guarded-updates',
      /undid the write.*matter \(1 of \d\).*another client updated Secret.*\n.*the operator updated Secret/s,
    ],
    [
      'generated-name',
      'same-result',
      /there are \d of ConfigMap default\/.-\*, but 1 without faults.*matter \(1 of \d\)/s,
    ],
  ] as const)('find the bug %s, and only if asked', async (bug, check, message) => {
    await simulate(operatorWith(bug), { ...options, seeds: 1 });
    await expect(simulate(operatorWith(bug), { ...options, checks: [check] })).rejects.toThrow(message);
  });

  it('do not compare fields that are random without faults too', async () => {
    await simulate(operatorWith('no-owner'), { ...options, seeds: 1, checks: ['same-result'] });
  });

  it("name the object when the test's own check does not", async () => {
    const scenario: SimulateOptions['scenario'] = async (simulation) => {
      simulation.eventually('three', (state) => state.list(configmaps).filter(({ data }) => data?.random).length === 3);
      await options.scenario?.(simulation);
    };
    await expect(simulate(operatorWith('generated-name'), { ...options, scenario })).rejects.toThrow(
      /"three".*Possible causes:\n {2}there are \d of ConfigMap.*(the operator created ConfigMap.*){2}onlyFaults: \[\d\]/s,
    );
  });

  it('pass a built controller, but for the permission that it does not use', async () => {
    const controller = defineController({
      name: 'copy',
      for: secrets,
      owns: [configmaps],
      reconcile(secret, { view, owned }) {
        const { name } = secret.metadata;
        if (view.get(configmaps, name, namespace)) return isDone(secret) ? [] : [updateAction(secrets, done(secret))];
        return [createAction(configmaps, owned({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }))];
      },
    });
    const running = simulate((ports) => startControllers(ports, [controller]), {
      ...options,
      seeds: 2,
      faults: ['conflicts', 'lost-answers', 'operator-crash', 'stale-watches'],
      serviceAccount: 'default/copy',
      checks: ['has-owner', 'guarded-updates', 'same-result', 'permissions-used'],
      async setup({ apply }) {
        await apply(`
          apiVersion: rbac.authorization.k8s.io/v1
          kind: ClusterRole
          metadata: { name: copy }
          rules:
            - { apiGroups: [""], resources: [secrets], verbs: [list, watch, update, delete] }
            - { apiGroups: [""], resources: [configmaps], verbs: [list, watch, create] }
        `);
        await apply(`
          apiVersion: rbac.authorization.k8s.io/v1
          kind: ClusterRoleBinding
          metadata: { name: copy }
          subjects: [{ kind: ServiceAccount, name: copy, namespace: default }]
          roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: copy }
        `);
      },
    });
    await expect(running).rejects.toThrow(/"permissions-used".*:\nClusterRole copy: delete of secrets$/);
  });
});

describe('simulateProgram', () => {
  const steps = [
    { action: 'apply', name: 'a', manifests: ['apiVersion: v1\nkind: Secret\nmetadata: { name: a }'] },
  ] as const;

  it.each([
    [{ faults: ['fire'] }, "there is no fault 'fire'"],
    [{ skip: ['all'] }, "there is no check 'all'"],
    [{ inject: ['conflicts: get secrets default/a'] }, 'a request that it can hit'],
    [{ steps: [] }, 'the scenario applies no object'],
    [{ quietMs: 5, settleMs: 1 }, 'at most the time to settle'],
    [{ command: ['./no such program'] }, 'there is no such program'],
  ])('refuses %j', async (given, message) => {
    await expect(simulateProgram({ command: ['true'], steps, ...given })).rejects.toThrow(message);
  });

  it('reports a program that ends, with its output', async () => {
    const { failure } = await simulateProgram({ command: ['sh', '-c', 'echo no config; exit 3'], steps });
    expect(failure).toMatchObject({
      check: 'no-crash',
      what: expect.stringContaining('exit code 3'),
      output: ['no config'],
    });
  });
});
