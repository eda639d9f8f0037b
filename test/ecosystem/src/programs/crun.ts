import assert from 'node:assert/strict';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import type { Cluster } from '../cluster.ts';
import { startMachines } from '../machine-cluster.ts';
import { debianPackages } from '../sources/debian.ts';
import type { Program } from '../trial.ts';

/** crun refuses a machine with controllers in both versions of cgroups, so the simulated machine shows only version 1 then. */
const hideUnifiedCgroups = `[ -d /sys/fs/cgroup/unified ] || exit 0
mkdir /run/v1; mount -t tmpfs tmpfs /run/v1; cd /sys/fs/cgroup
for each in *; do [ $each = unified ] || { mkdir /run/v1/$each; mount --bind $each /run/v1/$each; }; done
cd /; mount --make-rprivate /; umount -R /sys/fs/cgroup; mount --move /run/v1 /sys/fs/cgroup; mount --make-rshared /`;

export const crun: Program = {
  name: 'crun',
  version: '1.8.1',
  async run(trial) {
    const root = await debianPackages({ suite: 'bookworm', packages: ['crun', 'libyajl2'] });
    const { machines, startAgents } = await startMachines(trial, 1);
    const [{ path, type }] = machines as [Machine];
    await type(['sh', '-ec', hideUnifiedCgroups]);
    const [libraries] = globSync(join(root, 'usr/lib/*-linux-gnu'));
    const script = `#!/bin/sh\necho "$@" >>/run/crun-calls\nLD_LIBRARY_PATH='${libraries}' exec '${root}/usr/bin/crun' "$@"\n`;
    writeFileSync(path('/usr/local/bin/crun'), script, { mode: 0o755 });
    const isModern = /\sv?[2-9]\.\d+\.\d/.test(await type('containerd --version'));
    const plugin = isModern ? 'io.containerd.cri.v1.runtime' : 'io.containerd.grpc.v1.cri';
    const addition = `[plugins."${plugin}".containerd.runtimes.second]\nruntime_type = "io.containerd.runc.v2"\n`;
    mkdirSync(path('/etc/trireme/containerd.d'), { recursive: true });
    writeFileSync(path('/etc/trireme/containerd.d/second.toml'), addition);
    const cluster = await startAgents();
    await trial.check('a pod runs with a handler that a file adds', async () => {
      assert.equal(await hostNameWith(cluster, 'second'), 'second\n');
      assert.equal(existsSync(path('/run/crun-calls')), false);
    });
    await trial.check('a pod runs with crun, which the node has found', async () => {
      assert.equal(await hostNameWith(cluster, 'crun'), 'crun\n');
      assert.match(readFileSync(path('/run/crun-calls'), 'utf8'), / create .* exec /s);
    });
  },
};

/** Runs a pod with this handler, and `hostname` in it. */
async function hostNameWith(cluster: Cluster, handler: string): Promise<string> {
  const metadata = { name: handler };
  const containers = [{ name: 'c', image: 'trireme.local/busybox', command: ['sleep', '3600'] }];
  await cluster.apply({ apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata, handler });
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { runtimeClassName: handler, containers } });
  await cluster.until('condition=Ready', `pod/${handler}`);
  return await cluster.kubectl(`exec ${handler} -- hostname`);
}
