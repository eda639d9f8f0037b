import assert from 'node:assert/strict';
import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { bundledProgram, eventually } from '@trireme/programs';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { Cluster } from '../cluster.ts';
import { dockerSocket, installDocker } from '../docker-engine.ts';
import { writeImage } from '../image.ts';
import { startMachines } from '../machine-cluster.ts';
import { outputOf } from '../output-of.ts';
import { debianPackages } from '../sources/debian.ts';
import { goModule, goProgram } from '../sources/go.ts';
import { needPrograms, type Program, type Trial } from '../trial.ts';
import { serverOf } from '../web-server.ts';

const image = 'example.test/shell:1';
const imageArchive = (trial: Trial): Promise<string> =>
  writeImage({ name: image, shell: true, entrypoint: ['sleep', '2147483647'] }, trial.directory);

/** Without CAP_SYS_RESOURCE, as in some virtual machines, a runtime cannot give its sandboxes the usual OOM score. */
const cannotLowerOomScore = (): Promise<boolean> =>
  outputOf('sh', ['-c', 'echo -998 >/proc/self/oom_score_adj']).then(
    () => false,
    () => true,
  );

export const existingContainerd: Program = {
  name: 'containerd',
  version: '2.1',
  async run(trial) {
    const bin = join(await debianPackages({ suite: 'sid', packages: ['containerd'] }), 'usr/bin');
    const { machines, startAgents } = await startMachines(trial, 1);
    const [machine] = machines as [Machine];
    const config = `version = 3
[plugins."io.containerd.cri.v1.images".pinned_images]
sandbox = "trireme.local/pause:latest"
[plugins."io.containerd.cri.v1.runtime"]
restrict_oom_score_adj = ${await cannotLowerOomScore()}
cni.bin_dirs = ["/opt/cni/bin"]
`;
    writeFileSync(machine.path('/var/lib/containerd.toml'), config);
    machine.start(['env', `PATH=${bin}:${process.env.PATH}`, 'containerd', '--config', '/var/lib/containerd.toml']);
    const cluster = await startAgents('--container-runtime-endpoint=unix:///run/containerd/containerd.sock');
    await cluster.until('condition=Ready', 'node/node-1');
    await cluster.trireme(['load', await imageArchive(trial)]);
    await checkRuntime(
      trial,
      cluster,
      machine,
      /^containerd:\/\/2\./,
      'ctr --namespace k8s.io containers list --quiet',
    );
  },
};

const crioVersion = '1.34.0';

export const crio: Program = {
  name: 'cri-o',
  version: crioVersion,
  async run(trial) {
    needPrograms('cc', 'conmon', 'podman');
    const module = `github.com/cri-o/cri-o@v${crioVersion}`;
    const tags = ['containers_image_openpgp', 'exclude_graphdriver_btrfs', 'containers_image_ostree_stub'];
    const program = await goProgram({ module, package: './cmd/crio', tags });
    const pinns = join(trial.directory, 'pinns');
    await outputOf('cc', ['-o', pinns, ...globSync(join(await goModule(module), 'pinns/src/*.c'))]);
    const { machines, startAgents } = await startMachines(trial, 1);
    const [machine] = machines as [Machine];
    // CRI-O has the same store of images as Podman.
    await machine.type(['podman', 'load', '--input', await imageArchive(trial)]);
    mkdirSync(machine.path('/etc/crio/crio.conf.d'), { recursive: true });
    const config = `[crio.image]
pause_image = "${image}"
pause_command = ""
signature_policy = "/etc/containers/policy.json"
[crio.runtime]
cgroup_manager = "cgroupfs"
conmon_cgroup = "pod"
default_runtime = "runc"
pinns_path = "${pinns}"
[crio.runtime.runtimes.runc]
runtime_root = "/run/runc"
`;
    writeFileSync(machine.path('/etc/crio/crio.conf.d/10-trial.conf'), config);
    machine.start([program]);
    const cluster = await startAgents('--container-runtime-endpoint=unix:///run/crio/crio.sock');
    await checkRuntime(trial, cluster, machine, /^cri-o:\/\//, 'runc --root /run/runc list --quiet');
  },
};

/** cri-dockerd has no setting for the OOM score of sandboxes. Its shim starts runc in the directory of the container. */
const runcWithoutOomScore = `#!/bin/sh
[ ! -f config.json ] || sed -i 's/"oomScoreAdj":-[0-9]*/"oomScoreAdj":1000/' config.json
PATH=\${PATH#*:} exec runc "$@"`;

export const criDockerd: Program = {
  name: 'cri-dockerd',
  version: '0.4.3',
  async run(trial) {
    const program = trial.given('cri-dockerd/cri-dockerd');
    const { machines, startAgents } = await startMachines(trial, 1);
    const [machine] = machines as [Machine];
    const { docker, start, stop } = await installDocker(machine, { suite: 'sid' });
    if (await cannotLowerOomScore())
      writeFileSync(machine.path('/opt/docker/runc'), runcWithoutOomScore, { mode: 0o755 });
    await start();
    await docker(['load', '--input', await imageArchive(trial)]);
    await docker(`run -d --name=own --restart=always --stop-signal=KILL ${image}`);
    machine.start([program, `--docker-endpoint=${dockerSocket}`, `--pod-infra-container-image=${image}`]);
    const cluster = await startAgents('--container-runtime-endpoint=unix:///run/cri-dockerd.sock');
    await trial.check('a pod returns after a restart of Docker, and its log can be followed to its end', async () => {
      const script = 'echo first; until [ -f /end ]; do sleep 1; done; sleep 5; echo last >&2';
      await cluster.kubectl([
        'run',
        'job',
        `--image=${image}`,
        '--restart=OnFailure',
        '--command',
        '--',
        'sh',
        '-c',
        script,
      ]);
      await cluster.until('condition=Ready', 'pod/job');
      await stop();
      await start();
      await eventually('the pod runs again', () => cluster.kubectl('exec job -- touch /end'));
      assert.equal(await cluster.kubectl('logs --follow job', { timeoutMs: 60_000 }), 'first\nlast\n');
      await cluster.kubectl('delete pod job');
    });
    await checkRuntime(
      trial,
      cluster,
      machine,
      /^docker:\/\//,
      `docker --host ${dockerSocket} ps -aq --filter=name=k8s_`,
    );
    await trial.check("Docker's own container still runs", () => docker('exec own true'));
  },
};

/** `list`: a command that prints the runtime's containers. */
async function checkRuntime(trial: Trial, cluster: Cluster, machine: Machine, version: RegExp, list: string) {
  const { kubectl } = cluster;
  const container = {
    image,
    command: ['sh', '-c', 'echo started; exec httpd -f -p 8080 -h /www'],
    resources: { limits: { memory: '64Mi' } },
    volumeMounts: [{ name: 'page', mountPath: '/www' }],
  };
  await trial.check('the node is Ready, and names the runtime', async () => {
    await cluster.until('condition=Ready', 'node/node-1');
    assert.match((await cluster.get<Node>('node/node-1')).status?.nodeInfo?.containerRuntimeVersion ?? '', version);
    assert.equal(existsSync(machine.path('/run/trireme-node/containerd.sock')), false);
  });
  await trial.check('a pod with a Secret runs, has logs, and reaches itself by the name of its Service', async () => {
    await kubectl('create secret generic page --from-literal=index.html=hello');
    await cluster.apply(...serverOf('web', container, { volumes: [{ name: 'page', secret: { secretName: 'page' } }] }));
    await cluster.until('condition=Available', 'deployment/web');
    assert.equal(await kubectl('logs deployment/web'), 'started\n');
    assert.equal(
      await eventually('the page', () => kubectl('exec deployment/web -- timeout 5 wget -qO- http://web')),
      'hello',
    );
  });
  await trial.check('its usage is measured', () =>
    eventually('top', () => kubectl('top pod -l app=web').then((text) => /^web-/m.test(text) || undefined)),
  );
  await trial.check('a container that is killed starts again', async () => {
    await machine.type(['sh', '-c', 'kill -9 $(pidof httpd)']);
    await cluster.until('jsonpath={.status.containerStatuses[0].restartCount}=1', 'pod -l app=web');
    const [pod] = (await cluster.get<{ items: readonly Pod[] }>('pods')).items;
    assert.equal(pod?.status?.containerStatuses?.[0]?.lastState?.terminated?.exitCode, 137);
  });
  await trial.check('uninstall removes the pods, and leaves the runtime', async () => {
    assert.notEqual(await machine.type(list), '');
    await machine.type([process.execPath, bundledProgram(), 'uninstall', '--yes']);
    assert.equal(await machine.type(list), '');
  });
}
