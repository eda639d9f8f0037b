import { describe } from 'vitest';
import { service, shell, webServer, workload } from './manifests.ts';
import { clusterName, startTrireme } from './run.ts';
import { it, type Space } from './space.ts';
import { createTlsSecret } from './tls-secret.ts';

async function untilWhySays({ namespace }: Space, subject: string, answer: RegExp): Promise<void> {
  const watch = startTrireme(['why', subject, '-n', namespace, '--watch', '--name', clusterName]);
  await watch.printed(answer).finally(() => watch.stop());
}

const web = (container: object) => workload('Deployment', 'web', { containers: [container] });
/** Writes nothing to the log, so only the node can tell. */
const repeating = (command: string, limits = {}) =>
  web(shell(`for i in $(seq 200); do ${command}; sleep 2; done > /dev/null 2>&1`, { resources: { limits } }));

describe.skipIf(process.env.E2E_SKIP)('why with the evidence of real nodes', () => {
  it('names an expired certificate', async ({ space }) => {
    await createTlsSecret(space, 'old.test', Date.now() - 3 * 86_400_000);
    await space.apply(web(webServer('')), service('web'));
    await space.kubectl('create ingress web --rule old.test/*=web:80,tls=certificate');
    await untilWhySays(space, 'ingress/web', /serves a certificate for old\.test that expired at/);
  });

  // On cgroup v2, the kernel kills the whole container.
  it('names the limit that kills workers', async ({ space }) => {
    await space.apply(repeating('dd if=/dev/zero of=/dev/null bs=200M count=1', { memory: '32Mi' }));
    await untilWhySays(space, 'deploy/web', /memory.* a limit of 32Mi/);
  });

  it('names the limit that throttles', async ({ space }) => {
    await space.apply(repeating('dd if=/dev/zero of=/dev/null bs=1 count=9000000', { cpu: '30m' }));
    await untilWhySays(space, 'deploy/web', /slowed down by the CPU limit .* 30m/);
  });

  it('names the full mount', async ({ space }) => {
    await space.apply(repeating('cat /dev/zero >> /dev/shm/file'));
    await untilWhySays(space, 'deploy/web', /too little space in \/dev\/shm/);
  });

  it('names a failed lookup', async ({ space }) => {
    await space.apply(repeating('nc db 80'));
    await untilWhySays(space, 'deploy/web', /service\/db does not exist \(a guess\).*answers NXDOMAIN for db/s);
  });
});
