import { existsSync } from 'node:fs';
import { canRunContainers, waitLimit } from '@trireme/programs';
import { clusterName, trireme } from './run.ts';
import { showLogs } from './show-logs.ts';

/** Starts the cluster that all files use. If real containers cannot run, it prints the reason and the tests are skipped. */
export async function setup(): Promise<() => Promise<void>> {
  if (!canRunContainers('the end-to-end tests')) {
    process.env.E2E_SKIP = '1';
    return async () => undefined;
  }
  await trireme(['down', '--purge', '--grace-period=0', '--name', clusterName]);
  const up = await trireme(['up', '--name', clusterName, waitLimit, ...dualStack()]);
  process.stderr.write(up.stderr);
  if (up.code !== 0) {
    await showLogs();
    await down();
    throw new Error(`./trireme up failed with ${up.code}`);
  }
  process.env.E2E_KUBECONFIG = (await trireme(['kubeconfig', '--name', clusterName])).stdout.trim();
  process.env.E2E_KUBECTL = (await trireme(['kubectl', '--name', clusterName, '--which'])).stdout.trim();
  return async () => {
    if (process.env.E2E_KEEP) console.error(`the cluster is kept: ./trireme status --name ${clusterName}`);
    else await down();
  };
}

/** Other tests create clusters with IPv4 alone. The ranges depend on the checkout, since several can test at once. */
function dualStack(): readonly string[] {
  if (!existsSync('/proc/net/if_inet6')) return [];
  const id = clusterName.slice(-4);
  const number = Number.parseInt(id, 16);
  const [pods, services] = [`10.${128 + (number % 100)}.0.0/16`, `10.${64 + (number % 32)}.0.0/16`];
  return ['--pod-cidr', `${pods},fd00:10:${id}::/56`, '--service-cidr', `${services},fd00:11:${id}::/112`];
}

async function down(): Promise<void> {
  const done = await trireme(['down', '--purge', '--grace-period=0', '--name', clusterName]);
  if (done.code !== 0) console.error(`./trireme down failed:\n${done.stderr}`);
}
