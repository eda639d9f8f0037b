import assert from 'node:assert/strict';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { type Cluster, name } from '../cluster.ts';
import { containerdSocket, type DockerEngine, installDocker } from '../docker-engine.ts';
import { writeImage } from '../image.ts';
import { bootMachines, connectOn, ignoreDisk } from '../machine-cluster.ts';
import type { Program, Trial } from '../trial.ts';
import { ingressOf, webServer } from '../web-server.ts';

const image = 'example.test/shell:1';
/** Of Docker's containers, each on the network of its name. Only the last has a published port. */
const addresses = { bridge: '172.17.0.2', internal: '172.30.0.2', published: '172.31.0.2' };

/** A machine with Docker and a node, and its neighbour on the same network. */
interface Scene extends DockerEngine {
  readonly trial: Trial;
  readonly machine: Machine;
  readonly neighbour: Machine;
  readonly cluster: Cluster;
}

const trireme = (...args: readonly string[]): readonly string[] => ['./trireme', ...args];
const setup = (...flags: readonly string[]) => trireme('setup', `--cluster-name=${name}`, ...ignoreDisk, ...flags);
const get = (target: string): string => `busybox timeout 2 wget -Y off -qO- http://${target}`;

function dockerFirst(name: string, version: string, options: Parameters<typeof installDocker>[1]): Program {
  return {
    name,
    version,
    async run(trial) {
      const { machine, neighbour } = await boot(trial);
      const engine = await installDocker(machine, options);
      await startContainers(trial, engine);
      const iptables = options.legacy ? 'iptables-legacy' : 'iptables';
      assert.match(await machine.type(`${iptables} -S FORWARD`), /-P FORWARD DROP/);
      await trial.check("setup names Docker's networks and ports that are in its way", async () => {
        await engine.docker('network create --subnet=10.96.5.0/24 clash');
        await engine.docker(`run -d --name=clash --network=clash -p 6443:80 ${image}`);
        // This container stays, and loses its port to the Ingress as the warning says.
        await engine.docker(`run -d --stop-signal=KILL -p 80:80 ${image}`);
        assert.match((await machine.run(setup())).stderr, /6443.* docker-proxy.*10\.96\.5\.0\/24 on br-/s);
        assert.match((await machine.run(trireme('check', 'host'))).stdout, /warning +80\/tcp .*docker-proxy/);
        for (const line of ['rm -f clash', 'network rm clash']) await engine.docker(line);
      });
      await checkBoth({ ...engine, trial, machine, neighbour, cluster: await startNode(trial, machine, neighbour) });
    },
  };
}

function dockerLater(name: string, version: string, options: Parameters<typeof installDocker>[1]): Program {
  return {
    name,
    version,
    async run(trial) {
      const { machine, neighbour } = await boot(trial);
      const cluster = await startNode(trial, machine, neighbour);
      const engine = await installDocker(machine, options);
      await startContainers(trial, engine);
      await trial.check("a new pod starts with the programs of Docker's containerd", async () => {
        await cluster.kubectl('run later --image=trireme.local/busybox --restart=Never -- true');
        await cluster.kubectl('wait pod/later --for=jsonpath={.status.phase}=Succeeded --timeout=90s');
      });
      await trial.check('check host warns exactly if the neighbour reaches a port that is not published', async () => {
        const remedy = /iptables -P FORWARD DROP/.exec((await machine.run('trireme check host')).stdout)?.[0];
        assert.equal(remedy !== undefined, (await neighbour.run(get(addresses.bridge))).code === 0);
        if (remedy) await machine.type(remedy);
      });
      await checkBoth({ ...engine, trial, machine, neighbour, cluster });
    },
  };
}

const dockerJoins: Program = {
  name: 'docker-joins',
  version: '28',
  async run(trial) {
    const [server, machine] = (await bootMachines(trial, 2, true)) as [Machine, Machine];
    const { start, docker } = await installDocker(machine, { suite: 'sid' });
    await start();
    await server.type(setup('--runtime=simulated'));
    const join = /^echo trireme\.agent\..*/m.exec(await server.type('trireme token'))?.[0] ?? '';
    await trial.check("setup refuses Docker's containerd as the runtime, and says why", async () => {
      const { code, stderr } = await machine.run(`${join} --container-runtime-endpoint=unix://${containerdSocket}`);
      assert.match(stderr, /disabled_plugins/);
      assert.equal(code, 1);
    });
    await trial.check("without that flag it joins, and names Docker's network in the range of pods", async () => {
      await docker('network create --subnet=10.244.200.0/24 clash');
      assert.match((await machine.run(join)).stderr, /10\.244\.200\.0\/24 on br-.*This machine is a node/s);
    });
  },
};

export const dockerPrograms: readonly Program[] = [
  dockerJoins,
  dockerFirst('docker-first', '28', { suite: 'sid' }),
  dockerLater('docker-later', '28', { suite: 'sid' }),
  dockerFirst('docker-20-first', '20.10', { suite: 'bookworm', legacy: true }),
  dockerLater('docker-20-later', '20.10', { suite: 'bookworm' }),
];

/** A new network namespace inherits this setting from the real machine. */
const stopForwarding = (machine: Machine): Promise<string> => machine.type('sysctl -w net.ipv4.ip_forward=0');

async function boot(trial: Trial): Promise<Pick<Scene, 'machine' | 'neighbour'>> {
  const [machine, neighbour] = (await bootMachines(trial, 2, true)) as [Machine, Machine];
  await stopForwarding(machine);
  await neighbour.type(`ip route add ${addresses.bridge} via ${machine.address}`);
  neighbour.start(['sh', '-c', 'printf neighbour >/opt/index.html; exec busybox httpd -f -p 8000 -h /opt']);
  return { machine, neighbour };
}

async function startContainers(trial: Trial, { docker, start }: DockerEngine): Promise<void> {
  const content = { shell: true, texts: { '/www/index.html': 'container' }, command: ['httpd', '-f', '-h', '/www'] };
  await start();
  await docker(['load', '--input', await writeImage({ ...content, name: image }, trial.directory)]);
  await docker('network create --subnet=172.31.0.0/24 published');
  await docker('network create --internal --subnet=172.30.0.0/24 internal');
  for (const network of Object.keys(addresses)) {
    const flags = `--name=${network} --network=${network}${network === 'published' ? ' -p 8081:80' : ''}`;
    await docker(`run -d --restart=always --stop-signal=KILL ${flags} ${image}`);
  }
}

async function startNode(trial: Trial, machine: Machine, neighbour: Machine): Promise<Cluster> {
  await machine.type(setup());
  const cluster = await connectOn(trial, machine);
  // Without egress, pods may connect only to the addresses of Nodes.
  const open = [neighbour.address, ...Object.values(addresses)].map((address) => ({ type: 'ExternalIP', address }));
  await cluster.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'open' }, status: { addresses: open } });
  await cluster.apply(...webServer('web', 'pod'), ingressOf('web', 'web.test'));
  await cluster.kubectl('expose deployment web --name=outside --type=LoadBalancer --port=8082 --target-port=8080');
  await cluster.until('condition=Available', 'deployment/web');
  return cluster;
}

async function untilPage(page: string, ask: (line: string) => Promise<string>, target: string): Promise<void> {
  await eventually(`get ${target}`, async () => (await ask(get(target))) === page || undefined, 90_000);
}

async function checkContainers({ machine, neighbour, docker }: Scene): Promise<void> {
  await untilPage('container', neighbour.type, `${machine.address}:8081`);
  await untilPage('neighbour', (line) => docker(`exec published ${line}`), `${neighbour.address}:8000`);
  await untilPage('container', machine.type, addresses.bridge);
  await assert.rejects(neighbour.type(get(addresses.bridge)), 'the neighbour reaches a port that is not published');
}

async function checkTraffic(scene: Scene): Promise<void> {
  const { machine, neighbour, docker, cluster } = scene;
  const inPod = (line: string): Promise<string> => cluster.kubectl(`exec deployment/web -- ${line}`);
  await untilPage('pod', neighbour.type, `${machine.address}:8082`);
  await untilPage('pod', neighbour.type, `${machine.address} --header=Host:web.test`);
  await untilPage('pod', inPod, 'web');
  await untilPage('neighbour', inPod, `${neighbour.address}:8000`);
  await untilPage('container', inPod, `${machine.address}:8081`);
  await untilPage('pod', (line) => docker(`exec published ${line}`), `${machine.address}:8082`);
  await untilPage('container', (line) => docker(`exec internal ${line}`), addresses.internal);
  await assert.rejects(inPod(get(addresses.internal)), 'a pod reaches an internal network');
  await checkContainers(scene);
}

async function checkBoth(scene: Scene): Promise<void> {
  const { trial, machine, cluster, docker } = scene;
  const ofPod = () => cluster.kubectl('get pods -l app=web -o jsonpath={..containerID},{..startedAt}');
  const ofDocker = async () => [
    await docker('inspect --format={{.State.Pid}} bridge internal published'),
    (await docker('images --quiet')).split('\n').sort(),
  ];
  const pod = await ofPod();
  await trial.check("pods and containers serve, and Docker's isolation holds", () => checkTraffic(scene));
  await trial.check('the same after a restart of Docker and its containerd, which the pod outlives', async () => {
    await scene.stop();
    await scene.start();
    await checkTraffic(scene);
    assert.equal(await ofPod(), pod);
  });
  await trial.check("docker system prune leaves the node's containers", async () => {
    await docker('system prune --all --volumes --force');
    await checkTraffic(scene);
    assert.equal(await ofPod(), pod);
  });
  await trial.check('both return after a reboot', async () => {
    await machine.shutDown();
    await machine.powerOn(() => stopForwarding(machine).then(scene.start));
    await checkTraffic(scene);
  });
  await docker('commit bridge example.test/unused:1');
  const before = await ofDocker();
  await trial.check("a node that restarts, and frees a full disk, leaves Docker's containers and images", async () => {
    await machine.type('trireme setup --eviction-hard=nodefs.available<99.9%');
    await eventually('it evicts', async () => /Evicted/.exec(await cluster.kubectl('get events'))?.[0]);
    assert.deepEqual(await ofDocker(), before);
  });
  await trial.check("uninstall removes the node's rules, and leaves Docker as it is", async () => {
    await cluster.kubectl('delete node open');
    await machine.type('trireme uninstall --yes');
    for (const line of ['nft list ruleset', 'iptables-legacy-save'])
      assert.doesNotMatch(await machine.type(line), /trireme/i);
    assert.deepEqual(await ofDocker(), before);
    await checkContainers(scene);
    await docker(`run --rm ${image} true`);
  });
}
