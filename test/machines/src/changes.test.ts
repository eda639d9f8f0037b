import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { canRunContainers, eventually, releasedProgram, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { canRunLastRelease } from './last-release.ts';
import { createMachines, createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-changes';

const kubectl = (machine: Machine, words: string): Promise<string> =>
  machine.type(`./trireme kubectl --request-timeout=20s ${words}`);

function until(what: string, read: () => Promise<string> | string, wanted: RegExp): Promise<string> {
  return eventually(what, async () => {
    const text = await read();
    if (!wanted.test(text)) throw new Error(`found: ${text.slice(-2000)}`);
    return text;
  });
}

async function ip(machine: Machine, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) await machine.type(`ip ${line}`);
}

/** A card that leads nowhere, with the default route, as the first card of many virtual machines. */
function addPrivateCard(machine: Machine): Promise<void> {
  const lines = ['link add nat0 up type veth peer name nat1', 'link set nat1 up', 'address add 10.0.2.15/24 dev nat0'];
  return ip(machine, ...lines, 'route add default via 10.0.2.2');
}

/** Waits until exactly these nodes are Ready, and answer at these addresses: 'm1=10.0.0.1'. */
async function untilNodes(asked: Machine, ...wanted: readonly string[]): Promise<void> {
  const read = async (): Promise<string> => {
    const { nodes } = JSON.parse((await asked.run('./trireme status -o json')).stdout);
    const parts: readonly { name: string; address: string; problem?: string }[] = nodes;
    return parts.map(({ name, address, problem }) => `${name}=${address}${problem ?? ''}`).join();
  };
  await until(`the nodes are ${wanted}`, read, new RegExp(`^${wanted.join()}$`));
}

async function reboot(machine: Machine, beforeServices: () => Promise<unknown>): Promise<void> {
  await machine.powerOff();
  await machine.powerOn(beforeServices);
}

describe.skipIf(!canRunContainers('tests on several machines'))('a machine', () => {
  it('follows late and new addresses, keeps its name, and stays on its card', async () => {
    const [m1, m2] = (await createSystemdMachines(clusterName, 'm1', 'm2')) as [Machine, Machine];
    const setup = `./trireme setup --cluster-name ${clusterName} --runtime simulated`;
    expect((await m1.run(`${setup} --node-ip 10.0.0.77`)).stderr).toContain('not have 10.0.0.77 (it has 10.0.0.1 on');
    await ip(m1, '-4 address flush dev eth0', '-6 address flush dev eth0');
    await m1.type(setup);
    await untilNodes(m1, 'm1=127.0.0.1');
    await m1.setAddress('10.0.0.11');
    await untilNodes(m1, 'm1=10.0.0.11');

    // The node knows no server but the one beside it, at its former address.
    await reboot(m1, () => m1.type('hostname renamed').then(() => m1.setAddress('10.0.0.1')));
    await untilNodes(m1, 'm1=10.0.0.1');
    await m1.setAddress('10.0.0.21');
    await untilNodes(m1, 'm1=10.0.0.21');
    expect(await kubectl(m1, 'get endpointslice kubernetes -o jsonpath={.endpoints[*].addresses[*]}')).toBe(
      '10.0.0.21',
    );

    await addPrivateCard(m2);
    const [line = ''] = (await m1.type('./trireme token')).split('\n');
    await m2.type(`${line.replace('sudo ', '')} --runtime simulated`);
    await untilNodes(m1, 'm1=10.0.0.21', 'm2=10.0.0.2');

    // The router comes later than both machines, and the private card is there at once.
    const before = [m1, m2].map((each) => each.log().split('waiting for an address').length);
    await m2.powerOff();
    await reboot(m1, () => ip(m1, '-4 address flush dev eth0'));
    await m2.powerOn(() => ip(m2, '-4 address flush dev eth0').then(() => addPrivateCard(m2)));
    for (const [at, each] of [m1, m2].entries()) {
      const count = () => each.log().split('waiting for an address').length - (before[at] ?? 0);
      await eventually(`server and agent of ${each.name} wait`, async () => count() >= 2 || undefined);
    }
    for (const each of [m1, m2]) await each.setAddress(each.address);
    await untilNodes(m2, 'm1=10.0.0.21', 'm2=10.0.0.2');
    await until(
      'the members',
      () => m2.type('./trireme member list'),
      /m1 .*10\.0\.0\.21:6380 .*\nm2 .*10\.0\.0\.2:6380 /,
    );
  });

  it.skipIf(!existsSync('/proc/net/if_inet6'))('forms a cluster with IPv6 alone', async () => {
    const machines = (await createSystemdMachines(clusterName, 'm1', 'm2')) as [Machine, Machine];
    for (const [at, each] of machines.entries())
      await ip(each, '-4 address flush dev eth0', `address add fd00:1::${at + 1}/64 dev eth0 nodad`);
    const ranges = '--pod-cidr fd00:244::/56 --service-cidr fd00:96::/112';
    const line = await machines[0].type(`./trireme setup --cluster-name ${clusterName} --runtime simulated ${ranges}`);
    await machines[1].type(`${line.trim().replace('sudo ', '')} --runtime simulated`);
    await untilNodes(machines[1], 'm1=fd00:1::1', 'm2=fd00:1::2');
  });

  it.skipIf(!canRunLastRelease())('stays on the card that the last release took', async () => {
    const [m1] = (await createMachines(clusterName, 'm1')) as [Machine];
    const directory = releasedProgram('40684a1a');
    const start = async (program: string, join: string): Promise<void> => {
      m1.start(`${program} server --cluster-name ${clusterName}`);
      const tokens = await eventually('the member has its tokens', () => m1.type('./trireme token'));
      const [token] = /trireme\.agent\.\S+/.exec(tokens) ?? [];
      m1.start(`${program} agent --runtime simulated --join ${join} --token ${token}`);
    };
    const starts = (): number => m1.log().split('kubelet started').length - 1;
    await addPrivateCard(m1);
    await start(`env TRIREME_ROOT=${directory} node ${directory}/dist/trireme.mjs`, '127.0.0.1:6443');
    await untilNodes(m1, 'm1=10.0.0.1');
    await reboot(m1, () => addPrivateCard(m1));
    await start('./trireme', '127.0.0.1:6443');
    await eventually('the new agent runs', async () => starts() === 2 || undefined);
    expect(m1.log().match(/using an address .*/g)).toEqual(Array(2).fill(expect.stringContaining('address=10.0.0.1 ')));
  });

  it('restores its network, follows its name servers and mounts, and stops its pods in order', async () => {
    const [m1, m2] = (await createSystemdMachines(clusterName, 'm1', 'm2')) as [Machine, Machine];
    // The disk of this machine may be nearly full.
    const flags = ['--eviction-hard', 'nodefs.available<1Mi', '--node-routes', 'vxlan'];
    await m1.type(['./trireme', 'setup', '--cluster-name', clusterName, ...flags]);
    const line = (await m1.type('./trireme token')).split('\n').find((each) => each.includes('.agent.')) ?? '';
    await m2.type(`${line.replace('sudo ', '')} ${flags.map((each) => `'${each}'`).join(' ')}`);
    writeFileSync(m2.path('/etc/resolv.conf'), 'nameserver 10.0.0.53\n');
    await m2.type([
      'sh',
      '-c',
      'mkdir /opt/late && mount -t tmpfs tmpfs /opt/late && echo mounted >/opt/late/index.html',
    ]);
    const script = 'trap "sleep 2; echo term >>/log/order; exit 0" TERM; httpd -h /late; sleep 9999 & wait';
    const container = {
      name: 'web',
      image: 'trireme.local/busybox',
      command: ['sh', '-c', script],
      ports: [{ containerPort: 80, hostPort: 8080 }],
      lifecycle: { preStop: { exec: { command: ['sh', '-c', 'echo hook >>/log/order'] } } },
      volumeMounts: ['late', 'log'].map((name) => ({ name, mountPath: `/${name}` })),
    };
    const volumes = Object.entries({ late: '/opt/late', log: '/var/log' }).map(([name, path]) => ({
      name,
      hostPath: { path },
    }));
    const spec = { nodeName: 'm2', restartPolicy: 'Never', dnsPolicy: 'Default', containers: [container], volumes };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', labels: { app: 'web' } }, spec };
    await m1.run('./trireme kubectl create -f -', { input: JSON.stringify(pod) });
    await kubectl(m1, 'expose pod web --port 80 --type NodePort');
    await m1.type(`./trireme kubectl wait pod web --for=condition=Ready ${waitLimit}`);
    expect(await kubectl(m1, 'exec web -- cat /etc/resolv.conf')).toContain('nameserver 10.0.0.53');

    const nodePort = await kubectl(m1, 'get service web -o jsonpath={.spec.ports[0].nodePort}');
    const untilServed = async (): Promise<void> => {
      for (const address of [`10.0.0.1:${nodePort}`, '10.0.0.2:8080'])
        await until(address, () => m1.type(`timeout 3 busybox wget -Y off -qO- http://${address}`), /mounted/);
    };
    await untilServed();
    const tables = async (machine: Machine) => (await machine.type('nft list tables')).match(/trireme.*/g)?.sort();
    const before = await tables(m2);
    expect(before).toContain('trireme-tunnel');
    for (const each of [m1, m2]) {
      await ip(each, 'link set eth0 down', 'link set eth0 up', 'route flush proto 84');
      await each.type(['sh', '-c', 'nft flush ruleset; echo 0 >/proc/sys/net/ipv4/ip_forward']);
    }
    await untilServed();
    await until('the tables', async () => String(await tables(m2)), new RegExp(`^${before}$`));

    await m2.type('systemctl restart trireme-agent');
    await eventually('the agent is back', async () => m2.log().split('kubelet started').length === 3 || undefined);
    expect(existsSync(m2.path('/var/log/order'))).toBe(false);
    const state = () => kubectl(m1, 'get pod web --no-headers');
    await m2.shutDown();
    expect(await kubectl(m1, 'get endpointslices -l kubernetes.io/service-name=web -o yaml')).toContain('ready: false');
    await m2.powerOn();
    expect(readFileSync(m2.path('/var/log/order'), 'utf8')).toBe('hook\nterm\n');
    await until('the same pod runs again', state, /web +1\/1 +Running /);
  });
});
