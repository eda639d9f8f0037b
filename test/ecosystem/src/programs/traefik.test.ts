import { canRunContainers } from '@trireme/programs';
import { expect, it } from 'vitest';
import { startCluster } from '../cluster.ts';
import { runTrial, type Trial } from '../trial.ts';
import { ingressOf, untilServed, webServer } from '../web-server.ts';
import { traefikImage } from './traefik.ts';

async function run(trial: Trial): Promise<void> {
  const image = await traefikImage();
  const cluster = await startCluster(trial, { flags: ['--ingress=off'] });
  await cluster.load(image);
  await cluster.kubectl(
    'create clusterrolebinding traefik --clusterrole=cluster-admin --serviceaccount=default:default',
  );
  const args = ['--entryPoints.web.address=:8000', '--providers.kubernetesIngress', '--global.checkNewVersion=false'];
  await cluster.kubectl(['create', 'deployment', 'traefik', `--image=${image.name}`, '--', '/traefik', ...args]);
  await cluster.kubectl('expose deployment traefik --type=LoadBalancer --port=80 --target-port=8000');
  await cluster.apply(...webServer('shop', 'the shop'), ingressOf('shop', 'shop.test'));
  const [address = ''] = await cluster.nodeAddresses();
  await trial.check('served', () => untilServed('the shop', address, 'http://shop.test/'));
}

it.runIf(canRunContainers('Traefik on a real node'))(
  'Traefik serves an Ingress, without its chart',
  async (context) => {
    const outcome = await runTrial({ name: 'traefik', version: '', run }, { log: console.error });
    if (outcome.result === 'not run')
      console.error(`\n*** SKIPPED: Traefik on a real node. It ${outcome.reason}. ***\n`);
    context.skip(outcome.result === 'not run');
    expect(outcome).toEqual({ result: 'passed', checks: ['served'] });
  },
);
