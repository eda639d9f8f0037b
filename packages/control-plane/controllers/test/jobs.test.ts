import { createCluster, exitAfter } from '@trireme/cluster/node';
import { cronjobs, jobs, poddisruptionbudgets, pods } from '@trireme/schema/resources';
import { expect, it } from 'vitest';

const images = { ends: { program: exitAfter(1000, 0) }, fails: { program: exitAfter(1000, 1) } };

const job = (name: string, image: string): string => `
apiVersion: batch/v1
kind: Job
metadata: { name: ${name} }
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 10
  template: { spec: { restartPolicy: Never, containers: [{ name: c, image: ${image} }] } }
---`;

const others = `
apiVersion: batch/v1
kind: CronJob
metadata: { name: each-minute }
spec:
  schedule: '* * * * *'
  jobTemplate:
    spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: ends }] } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: 50%, selector: { matchLabels: { app: web } } }
---
apiVersion: v1
kind: ReplicationController
metadata: { name: web }
spec:
  replicas: 4
  template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: nginx }] } }
`;

it('runs jobs at once and by a schedule, and counts the pods of a disruption budget', async () => {
  await using cluster = await createCluster({ members: 1, nodes: 1, time: 'virtual', images });
  await cluster.apply(job('good', 'ends') + job('bad', 'fails') + others);
  const namespace = 'default';
  const endOf = async (name: string) => {
    const { status } = await cluster.client.resource(jobs).get({ name, namespace });
    return status?.completionTime || status?.failed ? status.conditions?.at(-1)?.type : undefined;
  };
  await cluster.waitFor('the success', async () => (await endOf('good')) === 'Complete');
  await cluster.waitFor('the failure', async () => (await endOf('bad')) === 'Failed');
  const budget = await cluster.client.resource(poddisruptionbudgets).get({ name: 'web', namespace });
  expect(budget.status).toMatchObject({ expectedPods: 4, currentHealthy: 4, disruptionsAllowed: 2 });
  // The finished jobs are deleted with their pods, and the schedule starts another.
  await cluster.sleep(65_000);
  const names = (await cluster.client.resource(pods).list({ namespace })).items.map(({ metadata }) => metadata.name);
  expect(new Set(names.map((name) => name.replace(/-[^-]*$/, '').replace(/\d+$/, '')))).toEqual(
    new Set(['web', 'each-minute-']),
  );
  const { status } = await cluster.client.resource(cronjobs).get({ name: 'each-minute', namespace });
  expect(status?.lastScheduleTime).toBeDefined();
});
