import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { eventually } from '@trireme/programs';
import { describe, expect } from 'vitest';
import { pidOf, podsOf } from './cluster-state.ts';
import { shell, workload } from './manifests.ts';
import { it } from './space.ts';

const directories = ['/var/lib/kubelet', '/etc/cni/net.d', '/opt/cni/bin', '/var/log/pods', '/run/trireme-node'];
const linked = ['/run/trireme-node/content', '/run/trireme-node/registries'];

describe.skipIf(process.env.E2E_SKIP)('the paths of a node', () => {
  it('let one DaemonSet fit all nodes', async ({ space }) => {
    const volumes = [...directories, ...linked].map((path, at) => ({
      name: `v${at}`,
      hostPath: { path, type: 'Directory' },
    }));
    const volumeMounts = [...directories, '/content', '/registries'].map((mountPath, at) => ({
      name: `v${at}`,
      mountPath,
      mountPropagation: 'Bidirectional',
    }));
    const container = shell('exec sleep 3600', { volumeMounts, securityContext: { privileged: true } });
    await space.apply(workload('DaemonSet', 'driver', { hostNetwork: true, volumes, containers: [container] }));
    await space.until('jsonpath={.status.numberReady}=2', 'daemonset/driver');
    const pods = await podsOf(space, 'driver');
    const inPod = (name: string, script: string) => space.kubectl(['exec', name, '--', 'sh', '-ec', script]);
    const mounted = '/var/lib/kubelet/plugins/e2e';
    for (const { metadata, spec } of pods) {
      const seen = await inPod(
        metadata.name,
        `hostname; ls /var/lib/kubelet/pods /var/log/pods; cat /etc/cni/net.d/*
        test -x /opt/cni/bin/bridge; test -S /run/trireme-node/containerd.sock; test -d /content/blobs/sha256
        mkdir -p ${mounted}; mount -t tmpfs tmpfs ${mounted}; hostname > ${mounted}/owner`,
      );
      expect(seen).toMatch(
        new RegExp(`^${spec.nodeName}\n.*\n${metadata.uid}\n.*_${metadata.uid}\n.*-${spec.nodeName}"`, 's'),
      );
      for (const other of pods) expect(seen.includes(other.metadata.uid ?? '')).toBe(other.metadata === metadata);
    }

    // A new agent joins the namespace of its containers, where it sees their mounts.
    const old = await pidOf('agent-1');
    process.kill(old, 'SIGKILL');
    const owner = await eventually('the mount in the new agent', async () => {
      const pid = await pidOf('agent-1');
      return pid === old ? undefined : await readFile(`/proc/${pid}/root${mounted}/owner`, 'utf8');
    });
    expect([owner, existsSync(mounted)]).toEqual(['node-1\n', false]);
    for (const { metadata } of pods) await eventually('exec', () => inPod(metadata.name, `umount ${mounted}`));
  });
});
