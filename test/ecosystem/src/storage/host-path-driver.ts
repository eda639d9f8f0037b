import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, startCluster } from '../cluster.ts';
import { outputOf } from '../output-of.ts';
import { debianPackages } from '../sources/debian.ts';
import { type Trial, Unavailable } from '../trial.ts';
import { imagesFor, installSnapshotController, sidecarPrograms } from './sidecars.ts';

export const hostPathVersion = '1.18.0';
export const hostPathDeployment = 'csi-driver-host-path/deploy/kubernetes-1.34';

/** The driver's manifest keeps the volumes here, and the nodes of `up` share the directory with this machine. */
const dataDirectory = '/var/lib/csi-hostpath-data';
const monitor = 'csi-external-health-monitor-controller';

/** A cluster with csi-driver-host-path and its sidecars, from the files that the driver's deploy.sh applies. */
export async function startWithHostPathDriver(trial: Trial, nodes: number): Promise<Cluster> {
  const files = globSync(join(trial.given(hostPathDeployment), 'hostpath/*.yaml'));
  const hostpathplugin = trial.given('csi-driver-host-path/bin/hostpathplugin');
  const monitorProgram = trial.given(`external-health-monitor/bin/${monitor}`);
  if (!existsSync('/dev/loop-control')) throw new Unavailable('needs loop devices');
  const roles = [
    trial.given('external-health-monitor/deploy/kubernetes/external-health-monitor-controller/rbac.yaml'),
    trial.given('external-provisioner/deploy/kubernetes/rbac.yaml'),
    trial.given('external-attacher/deploy/kubernetes/rbac.yaml'),
    trial.given('external-resizer/deploy/kubernetes/rbac.yaml'),
    trial.given('external-snapshotter/deploy/kubernetes/csi-snapshotter/rbac-csi-snapshotter.yaml'),
  ];
  const programs = { ...(await sidecarPrograms()), hostpathplugin, [monitor]: monitorProgram };
  const packages = ['mount', 'util-linux', 'coreutils', 'tar', 'gzip', 'socat'];
  const base = await debianPackages({ suite: 'trixie', packages, dependencies: true });
  const manifests = files.map((file) => readFileSync(file, 'utf8')).join('\n');

  if (!existsSync(dataDirectory)) trial.defer(() => trial.keep || removeData());
  const cluster = await startCluster(trial, { nodes });
  await installSnapshotController(trial, cluster);
  await cluster.load(...imagesFor(manifests, programs, { hostpathplugin: { base, shell: true } }));
  await trial.check('the manifests install, and the driver registers', async () => {
    await cluster.kubectl(['apply', ...[...roles, ...files].flatMap((file) => ['-f', file])]);
    await cluster.until('condition=Ready', 'pod/csi-hostpathplugin-0');
    const registered = 'jsonpath={.spec.drivers[0].name}=hostpath.csi.k8s.io';
    await cluster.until(registered, `csinode/${await hostPathNode(cluster)}`);
  });
  return cluster;
}

/** The driver runs on one node. */
export function hostPathNode(cluster: Cluster): Promise<string> {
  return cluster.kubectl('get pod csi-hostpathplugin-0 -o jsonpath={.spec.nodeName}');
}

async function removeData(): Promise<void> {
  for (const file of globSync(join(dataDirectory, '*'))) {
    const devices = await outputOf('losetup', ['--noheadings', '--output=NAME', '--associated', file]);
    for (const device of devices.split('\n').filter(Boolean)) await outputOf('losetup', ['--detach', device]);
  }
  rmSync(dataDirectory, { recursive: true, force: true });
}
