// An operator with a typical bug, the simulation that finds it, and the fix. Run it with:
//
//   node examples/operator-simulation.ts        (the Node of this checkout: node_modules/.bin/node)
//
// For each Backup the operator must run exactly one Job.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createApiClient, createInformerFactory, isStatus, sleep } from '@trireme/cluster/client';
import { type Operator, type Simulation, simulate } from '@trireme/cluster/node';
import { type ApiObject, jobs, type ResourceRef } from '@trireme/cluster/resources';

interface Backup extends ApiObject {
  readonly status?: { readonly started: boolean };
}

const backups: ResourceRef<Backup> = {
  group: 'example.com',
  version: 'v1',
  resource: 'backups',
  kind: 'Backup',
  namespaced: true,
};

const definition = `
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: { name: backups.example.com }
  spec:
    group: example.com
    scope: Namespaced
    names: { kind: Backup, plural: backups }
    versions:
      - name: v1
        served: true
        storage: true
        subresources: { status: {} }
        schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
`;

function backupOperator(nameJob: (backup: string) => { name: string; generateName?: string }): Operator {
  return async ({ transport, time, random, logger }) => {
    const client = createApiClient(transport, { time });
    const { lister } = createInformerFactory({ client, time, random, logger }).informer(backups);
    const reconcile = async (backup: Backup): Promise<void> => {
      if (backup.status?.started) return;
      const metadata = { ...nameJob(backup.metadata.name), namespace: backup.metadata.namespace };
      const template = {
        spec: { restartPolicy: 'Never', containers: [{ name: 'dump', image: 'example/dump' }] },
      } as const;
      try {
        await client.resource(jobs).create({ apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template } });
      } catch (error) {
        if (!isStatus(error, 'AlreadyExists')) throw error;
      }
      await client.resource(backups).update({ ...backup, status: { started: true } }, { subresource: 'status' });
    };
    for (;;) {
      for (const backup of lister.list()) await reconcile(backup).catch((error) => logger.log('warn', String(error)));
      await sleep(time, 1000);
    }
  };
}

const setup = ({ apply }: Simulation) => apply(definition);

async function scenario({ apply, sleep, random, always, eventually }: Simulation): Promise<void> {
  always('one Job for each Backup', (state) => state.list(jobs).length <= state.list(backups).length);
  eventually('all Backups start', (state) => state.list(backups).every(({ status }) => status?.started));
  for (const name of ['monday', 'tuesday', 'wednesday']) {
    await sleep(random.below(4000));
    await apply(`{ apiVersion: example.com/v1, kind: Backup, metadata: { name: ${name} } }`);
  }
}

test('with generated names, the operator works only until something fails', async () => {
  // The bug: only the status remembers the Job, and that second write can fail or be seen late.
  const operator = backupOperator((backup) => ({ name: '', generateName: `${backup}-` }));
  await simulate(operator, { seeds: 1, setup, scenario, faults: [] });
  await assert.rejects(simulate(operator, { seeds: 100, setup, scenario }), ({ message }: Error) => {
    console.log(message);
    return message.includes('violates "one Job for each Backup"');
  });
});

test('with the name of the Backup, the API refuses a second Job', async () => {
  const operator = backupOperator((backup) => ({ name: backup }));
  await simulate(operator, { seeds: 6, setup, scenario });
});
