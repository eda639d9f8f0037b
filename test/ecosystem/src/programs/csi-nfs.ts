import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { run } from '@trireme/programs';
import { type Cluster, startCluster } from '../cluster.ts';
import { debianPackages } from '../sources/debian.ts';
import { imagesFor, installSnapshotController, sidecarPrograms } from '../storage/sidecars.ts';
import { checkVolumes, deleteVolumes, inPod, runPod } from '../storage/volume-checks.ts';
import { type Program, type Trial, Unavailable } from '../trial.ts';

const version = '4.13.4';

export const csiNfs: Program = {
  name: 'csi-nfs',
  version,
  async run(trial) {
    const chart = trial.given(`csi-driver-nfs/charts/v${version}/csi-driver-nfs`);
    const nfsplugin = trial.given('csi-driver-nfs/bin/nfsplugin');
    await needKernelNfs();
    const programs = { ...(await sidecarPrograms()), nfsplugin };
    const packages = ['nfs-kernel-server', 'mount', 'netbase', 'coreutils'];
    const base = await debianPackages({ suite: 'trixie', packages, dependencies: true });
    const cluster = await startCluster(trial);
    await installSnapshotController(trial, cluster);
    const images = imagesFor(await cluster.helm(['template', chart]), programs, { nfsplugin: { base, shell: true } });
    await cluster.load(...images, { name: serverImage, base, shell: true, command: ['sh', '-ec', serverScript] });
    await cluster.apply(...server);
    await cluster.until('condition=Ready', 'pod/nfs');
    await trial.check('the chart installs', () => cluster.install('csi-nfs', chart, values));
    await checkShares(trial, cluster);
  },
};

async function checkShares(trial: Trial, cluster: Cluster): Promise<void> {
  await checkVolumes(trial, cluster, { storageClassName: 'nfs', accessModes: ['ReadWriteMany'] }, 'nfs');
  await trial.check('two pods share a volume over NFS, and the server has its data', async () => {
    await runPod(cluster, 'second', 'first');
    assert.match(await inPod(cluster, 'second', 'cat /proc/mounts'), / \/data nfs4 .*vers=4\.1/);
    assert.equal(await inPod(cluster, 'second', 'cat /data/file'), 'after');
    const volume = await cluster.kubectl('get pvc first -o jsonpath={.spec.volumeName}');
    assert.equal(await inPod(cluster, 'nfs', `cat /exports/${volume}/file`), 'after');
  });
  await trial.check('deleted claims and snapshots leave no data', async () => {
    await deleteVolumes(cluster, ['first', 'second', 'restored', 'clone']);
    assert.equal(await inPod(cluster, 'nfs', 'find /exports -type f'), '');
  });
}

async function needKernelNfs(): Promise<void> {
  await run('sh', ['-c', 'modprobe -a nfsv4 nfsd']);
  const types = readFileSync('/proc/filesystems', 'utf8').split(/\s+/);
  const missing = ['nfs4', 'nfsd'].filter((type) => !types.includes(type));
  if (missing.length > 0) throw new Unavailable(`needs a kernel with the file systems ${missing.join(' and ')}`);
}

const values = {
  storageClass: {
    create: true,
    name: 'nfs',
    parameters: { server: 'nfs.default.svc.cluster.local', share: '/' },
    mountOptions: ['nfsvers=4.1'],
  },
  volumeSnapshotClass: { create: true, name: 'nfs' },
};

const serverImage = 'example.com/nfs-server:1';

/** The kernel's server, in the network namespace of its pod. */
const serverScript = `mount -t nfsd nfsd /proc/fs/nfsd
mkdir -p /var/lib/nfs/v4recovery
touch /var/lib/nfs/etab /etc/exports
exportfs -o rw,fsid=0,insecure,no_root_squash,no_subtree_check '*:/exports'
rpc.nfsd --no-nfs-version 3 --grace-time 10 2
exec rpc.mountd --foreground --no-nfs-version 3`;

const metadata = { name: 'nfs', labels: { app: 'nfs' } };
const container = {
  name: 'server',
  image: serverImage,
  securityContext: { privileged: true },
  readinessProbe: { tcpSocket: { port: 2049 } },
  lifecycle: { preStop: { exec: { command: ['rpc.nfsd', '0'] } } },
  volumeMounts: [{ name: 'exports', mountPath: '/exports' }],
};
const volumes = [{ name: 'exports', emptyDir: { medium: 'Memory' } }];
const server = [
  { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [container], volumes } },
  { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port: 2049 }] } },
];
