import { doesNotMatch, match } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@trireme/programs';
import type { Guest } from '../guest.ts';
import { type Scene, type Stages, startSleeper, untilPaired } from './scene.ts';

const rounds = 31;
const [commits, mebibytes] = [50, 16];

/** They print figures, and pass whatever these are. */
export const speedStages: Stages = {
  async 'measure beside standard and DRBD by hand'(scene) {
    const { server, writer, m1, m2 } = scene;
    await writer.stop();
    // So both pairs are in sparse files on m1 and m2.
    await server.kubectl('cordon m3');
    await startSleeper(
      scene,
      'speed',
      [
        { name: 'ours', size: '1Gi' },
        { name: 'standard', storageClass: 'standard', size: '1Gi' },
      ],
      m1,
    );
    await setUpByHand(m1, m2);
    const standard = await server.kubectl('get pvc standard -o jsonpath={.spec.volumeName}');
    const directories = [
      await directoryOfOurs(scene),
      '/mnt/by-hand',
      await server.kubectl(`get pv ${standard} -o jsonpath={.spec.local.path}`),
    ];
    const inserts = `(echo 'create table if not exists t (n);'; yes 'insert into t values (1);' | head -n ${commits}) | sqlite3 db`;
    return [
      await compare(m1, directories, inserts, commits, 'commits/s'),
      await compare(
        m1,
        directories,
        `dd if=/dev/zero of=large bs=1M count=${mebibytes} conv=fsync,notrunc status=none`,
        mebibytes,
        'MiB/s',
      ),
    ].join('; ');
  },
  async 'write to loop devices with 200 MiB of free memory on both nodes'(scene) {
    const { m1, m2 } = scene;
    // Near 100 MiB, the kubelet evicts the pod.
    const fill = `mount --mkdir -t tmpfs -o size=2G none /mnt/ballast; fallocate -l $(awk '/MemAvailable/ { print $2 - 204800 }' /proc/meminfo)K /mnt/ballast/file`;
    const directory = await directoryOfOurs(scene);
    for (const guest of [m1, m2]) await guest.type('sudo sh -e', fill);
    const startMs = performance.now();
    await m1.type(
      'sudo sh -e',
      `cd ${directory}; seq 4 | xargs -P 4 -I N dd if=/dev/zero of=N bs=1M count=200 conv=fsync status=none`,
    );
    const seconds = Math.round((performance.now() - startMs) / 1000);
    for (const guest of [m1, m2])
      doesNotMatch(await guest.type('sudo umount /mnt/ballast && sudo dmesg'), /Out of memory/);
    await untilPaired(scene, 'ours');
    return `800 MiB by four writers in ${seconds} s`;
  },
  async 'measure the memory of ten idle volumes'(scene) {
    const before = await agentMegabytes(scene.m2);
    await startSleeper(
      scene,
      'idle',
      Array.from({ length: 10 }, (_, i) => ({ name: `idle-${i}` })),
      scene.m1,
    );
    const after = await agentMegabytes(scene.m2);
    await scene.server.kubectl('delete deploy,pvc -l', 'app in (idle, speed)');
    await scene.server.kubectl('uncordon m3');
    return `the agent has ${before} MB before, and ${after} MB with them`;
  },
  async 'switch to WireGuard'(scene) {
    scene.writer.start();
    for (const guest of scene.guests)
      await guest.type(
        'sudo sh -e',
        "sed -i '1i node-routes: wireguard' /etc/trireme/config.yaml; systemctl restart trireme-agent",
      );
    await eventually('the copies meet in the tunnel', async () => {
      const { primary, port } = await untilPaired(scene);
      const [, peer] =
        /_remote_host\s*\{\s*address\s+ipv4 ([\d.]+)/.exec(await primary.type(`sudo drbdsetup show trireme-${port}`)) ??
        [];
      match(await primary.type(`ip route get ${peer}; sudo drbdsetup cstate ${port}`), /dev trireme-wg.*^Connected/ms);
      return true;
    });
    return scene.writer.expectNoLostRow();
  },
};

async function directoryOfOurs(scene: Scene): Promise<string> {
  const { port } = await untilPaired(scene, 'ours');
  return (await scene.m1.type(`sudo findmnt --first-only -no TARGET /dev/drbd${port}`)).trim();
}

/** As DRBD's guide does it, with its defaults. The loop devices are like ours. */
async function setUpByHand(first: Guest, second: Guest): Promise<void> {
  const hosts = [first, second].map(({ name, address }) => `on ${name} { address ${address}:7789; }`).join(' ');
  const script = `truncate -s 1G /var/by-hand.img; losetup --direct-io=on /dev/loop100 /var/by-hand.img
echo 'global { usage-count no; } resource by-hand { protocol C; device minor 1; disk /dev/loop100; meta-disk internal; ${hosts} }' >/etc/drbd.conf
drbdadm -- --force create-md by-hand; drbdadm up by-hand`;
  for (const guest of [first, second]) await guest.type('sudo sh -e', script);
  await first.type(
    'sudo sh -e',
    `drbdsetup wait-connect 1; drbdadm -- --clear-bitmap new-current-uuid by-hand/0; drbdadm primary by-hand
mkfs.ext4 -q /dev/drbd1; mount --mkdir /dev/drbd1 /mnt/by-hand`,
  );
}

/** Runs the line in the three directories in turn, and takes the median of the rounds' ratios. */
async function compare(
  guest: Guest,
  directories: readonly string[],
  line: string,
  amount: number,
  unit: string,
): Promise<string> {
  const script = `for i in $(seq ${rounds}); do for d in ${directories.join(' ')}; do cd $d; t=$(date +%s%N); ${line}; echo $(($(date +%s%N) - t)); done; done`;
  const nanoseconds = (await guest.type('sudo sh -e', script)).trim().split('\n').map(Number);
  const [ours = [], byHand = [], standard = []] = directories.map((_, i) =>
    nanoseconds.filter((_, at) => at % directories.length === i).map((time) => (amount * 1e9) / time),
  );
  const beside = (name: string, rates: readonly number[]): string =>
    `${median(rates.map((rate, i) => (ours[i] ?? 0) / rate)).toFixed(2)} of ${name} (${median(rates).toFixed(0)})`;
  return `${median(ours).toFixed(0)} ${unit}: ${beside('DRBD by hand', byHand)}, ${beside('standard', standard)}`;
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** The median anonymous memory of an agent, in the fifth minute after its restart. V8 returns the memory of the start in the fourth. */
async function agentMegabytes(guest: Guest): Promise<string> {
  await guest.type('sudo systemctl restart trireme-agent');
  await sleep(240_000);
  const kibibytes = await guest.type(
    "p=$(systemctl show -P MainPID trireme-agent); for i in $(seq 11); do sleep 5; awk '/RssAnon/ { print $2 }' /proc/$p/status; done",
  );
  return ((median(kibibytes.trim().split('\n').map(Number)) * 1024) / 1e6).toFixed(1);
}
