import { join } from 'node:path';
import type { Cluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { goPrograms } from '../sources/go.ts';
import type { Trial } from '../trial.ts';

const home = 'github.com/kubernetes-csi';
const snapshotter = 'external-snapshotter/v8@v8.7.1';

/** The module of each program. The last two have no module for their releases, so these are commits. */
const modules = {
  'csi-provisioner': 'external-provisioner/v6@v6.4.1',
  'csi-attacher': 'external-attacher/v4@v4.13.1',
  'csi-resizer': 'external-resizer/v2@v2.3.1',
  'csi-snapshotter': snapshotter,
  'snapshot-controller': snapshotter,
  'csi-node-driver-registrar': 'node-driver-registrar@v1.3.1-0.20261123145223-94d9281501c9',
  livenessprobe: 'livenessprobe@v1.1.1-0.20261123145223-11bc0d8e45f8',
};

/** Builds the programs that run beside every storage driver, and returns their paths by name. */
export async function sidecarPrograms(): Promise<Readonly<Record<string, string>>> {
  const packages = Object.entries(modules).map(([name, module]) => `${home}/${module.replace('@', `/cmd/${name}@`)}`);
  const directory = await goPrograms('csi-sidecars', packages);
  return Object.fromEntries(Object.keys(modules).map((name) => [name, join(directory, name)]));
}

/**
 * An image for each of upstream's storage images that the manifests name, with their tags. `more` has further parts of
 * images, by the name of the program.
 */
export function imagesFor(
  manifests: string,
  programs: Readonly<Record<string, string>>,
  more: Readonly<Record<string, Partial<Image>>> = {},
): readonly Image[] {
  const found = [...manifests.matchAll(/registry\.k8s\.io\/sig-storage\/([\w-]+):[\w.]+/g)];
  const names = new Map(found.map(([name, program]) => [name, program]));
  return [...names].map(([name, program = '']) => {
    const source = programs[program];
    if (source === undefined) throw new Error(`the manifests name ${name}, for which there is no program`);
    return { name, ...more[program], files: { [`/${program}`]: source }, entrypoint: [`/${program}`] };
  });
}

/** Installs the kinds of snapshots and their controller, from the manifests of external-snapshotter. */
export async function installSnapshotController(trial: Trial, cluster: Cluster): Promise<void> {
  const definitions = trial.given('external-snapshotter/client/config/crd');
  const directory = trial.given('external-snapshotter/deploy/kubernetes/snapshot-controller');
  const manifests = await cluster.kubectl(['kustomize', directory]);
  await cluster.load(...imagesFor(manifests, await sidecarPrograms()));
  await cluster.kubectl(['apply', '-k', definitions]);
  await cluster.kubectl('apply -f -', { input: manifests });
}
