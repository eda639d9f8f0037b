/** Drives DRBD with drbdsetup and drbdmeta. They need no files in /etc, and unlike drbdadm they report no usage. */
import { rmSync, writeFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { signalAll } from '@trireme/adapter-node-os';
import { mustRun } from '@trireme/adapter-system';
import { hostPort, ipFamilyOf, rethrowWithout } from '@trireme/base';
import { type Link, pingTimes } from '../copy-facts.ts';
import { grantFileOf, resourceOf } from './drbd-host.ts';
import { readDevice } from './proc-drbd.ts';

const slow = { timeoutMs: 120_000 };
const resumeMs = 10_000;

export async function drbdsetup(...args: readonly (string | number)[]): Promise<void> {
  await mustRun('drbdsetup', args.map(String), slow);
}

export async function drbdmeta(minor: number, device: string, command: 'create-md' | 'apply-al'): Promise<void> {
  await mustRun('drbdmeta', ['--force', String(minor), 'v08', device, '0', command], slow);
}

export async function attach(
  minor: number,
  data: string,
  metadata: string,
  rebuildBytesPerSecond: number,
): Promise<void> {
  const rate = `${Math.floor(rebuildBytesPerSecond / 1024)}k`;
  await drbdmeta(minor, metadata, 'apply-al');
  await drbdsetup('new-resource', resourceOf(minor), '--on-no-data-accessible=suspend-io');
  await drbdsetup('new-minor', resourceOf(minor), minor, 0);
  await drbdsetup(
    ...['attach', minor, data, metadata, 0, '--fencing=resource-and-stonith', '--on-io-error=detach'],
    // A resync runs at this rate, and gives way to the pod down to a quarter of it.
    ...['--c-plan-ahead=0', `--resync-rate=${rate}`, `--c-min-rate=${Math.floor(rebuildBytesPerSecond / 4096)}k`],
    // Keeps a rebuilt file sparse.
    '--rs-discard-granularity=65536',
  );
}

function endsOf(port: number, { address, peerAddress }: Link): readonly string[] {
  return [address, peerAddress].map((each) => `${ipFamilyOf(each).toLowerCase()}:${hostPort(each, port)}`);
}

export function connect(minor: number, link: Link): Promise<void> {
  const seconds = pingTimes.intervalMs / 1000;
  return drbdsetup(
    ...['connect', resourceOf(minor), ...endsOf(minor, link), '--protocol=C', '--max-buffers=8000'],
    ...[`--ping-int=${seconds}`, `--connect-int=${seconds}`, `--ping-timeout=${pingTimes.timeoutMs / 100}`],
    ...['--socket-check-timeout=5', '--cram-hmac-alg=sha256', `--shared-secret=${link.secret}`],
  ).catch(rethrowWithout([link.secret]));
}

/** Without --force, the two copies would agree that one is outdated, and the other would write alone before the store knows. */
export async function disconnect(minor: number, link: Link | undefined): Promise<void> {
  if (link && (readDevice(minor)?.connection ?? 'standalone') !== 'standalone')
    await drbdsetup('disconnect', ...endsOf(minor, link), '--force');
}

export async function withGrant(minor: number, work: () => Promise<void>): Promise<void> {
  writeFileSync(grantFileOf(minor), '');
  try {
    await work();
  } finally {
    rmSync(grantFileOf(minor), { force: true });
  }
}

export function resume(minor: number, link: Link | undefined): Promise<void> {
  const thaws = async (): Promise<boolean> => {
    for (let leftMs = resumeMs; leftMs > 0 && readDevice(minor)?.isFrozen; leftMs -= 100) await sleep(100);
    return !readDevice(minor)?.isFrozen;
  };
  return withGrant(minor, async () => {
    if (await thaws()) return;
    // The handler was killed. The end of a connection starts another.
    if (link && readDevice(minor)?.connection === 'standalone') await connect(minor, link);
    await disconnect(minor, link);
    if (!(await thaws())) throw new Error('DRBD stays frozen, although the other copy is marked. See dmesg');
  });
}

/** DRBD reports success for a held write that has reached the local disk. So the pods are killed before it thaws. */
export async function abort(minor: number, link: Link | undefined, mounts: readonly string[]): Promise<void> {
  await disconnect(minor, link);
  if (readDevice(minor)?.disk !== 'Diskless') await drbdsetup('detach', minor, '--force');
  await killPodsOf(mounts);
  await drbdsetup('resume-io', minor);
}

/** The uid of a pod is in the paths of its mounts and of its control groups. */
async function killPodsOf(mounts: readonly string[]): Promise<void> {
  const uids = mounts.flatMap((path) => /\/pods\/([^/]+)\/volumes\//.exec(path)?.[1] ?? []);
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const groups = await readFile(`/proc/${pid}/cgroup`, 'latin1').catch(() => '');
    if (uids.some((uid) => groups.includes(`/pod${uid}`))) signalAll([Number(pid)], 'SIGKILL');
  }
}
