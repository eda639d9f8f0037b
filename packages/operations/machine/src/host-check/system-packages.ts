import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  detectHost,
  type HostVerdict,
  installAdvice,
  judgeHost,
  unpackedBusyboxPath,
} from '@trireme/adapter-containerd';
import { commandEnvironment, mustRun, runCommand } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';

/** Checks whether real containers can run on this machine, and lists the missing packages. */
export async function checkContainerHost(hasRuntime = false): Promise<HostVerdict> {
  return judgeHost(await detectHost(), { hasRuntime });
}

/** Installs `missingPackages` of a verdict with apt or dnf. `onLine` gets the lines that they print. */
export async function installPackages(names: readonly string[], onLine: (line: string) => void): Promise<void> {
  const host = await detectHost();
  if (host.distribution === 'debian') await installWithApt(names, onLine);
  else await installWithDnf(names, onLine, installAdvice(host.distribution, names));
  const still = (await checkContainerHost()).missingPackages.filter(
    (name) => names.includes(name) && name !== 'busybox',
  );
  if (still.length > 0) {
    throw new CodedError(
      'install-failed',
      `install ${still.join(', ')}: the package manager reported success, but they are still missing`,
    );
  }
}

/** dnf waits for its lock, and removes no package unless it is told to. `advice` names repositories that may be missing. */
export async function installWithDnf(
  names: readonly string[],
  onLine: (line: string) => void,
  advice: string,
): Promise<void> {
  const install = (some: readonly string[]) =>
    runManager('dnf', [], ['install', '-y', '--setopt=install_weak_deps=False', ...some], onLine);
  const needed = names.filter((name) => name !== 'busybox');
  try {
    if (needed.length > 0) await install(needed);
  } catch (cause) {
    throw new CodedError('install-failed', `${messageOf(cause)}\n${advice}`, { cause });
  }
  // On RHEL it is in a further repository, and a node works without it. `check host` names that repository.
  if (names.includes('busybox')) await install(['busybox']).catch(() => onLine('busybox is not available'));
}

/** Programs that only the tests need, and the packages that contain them. */
const testPrograms = {
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  jq: 'jq',
  curl: 'curl',
  ufw: 'ufw',
  age: 'age',
  restic: 'restic',
  rsync: 'rsync',
  chromium: 'chromium',
} as const;

/** Installs missing packages that only the tests need. Returns the packages that are still missing, and the reason. */
export async function installTestPackages(
  onLine: (line: string) => void,
): Promise<{ readonly missing: readonly string[]; readonly why: string }> {
  const missing = () => Object.entries(testPrograms).flatMap(([program, name]) => (isProgram(program) ? [] : [name]));
  const names = missing();
  if (names.length === 0) return { missing: names, why: '' };
  try {
    await installWithApt(names, onLine);
    // The package starts an etcd server, which no test uses.
    if (names.includes(testPrograms.etcd) && existsSync('/run/systemd/system'))
      spawnSync('systemctl', ['disable', '--now', 'etcd']);
    return { missing: missing(), why: 'apt reported success' };
  } catch (error) {
    return { missing: missing(), why: messageOf(error) };
  }
}

function isProgram(name: string): boolean {
  return spawnSync(name, ['--version'], { env: commandEnvironment() }).error === undefined;
}

/** On a new machine, automatic updates hold apt's locks for minutes. */
const lockWaitSeconds = 600;

/** Installs packages, and removes none. Fails if a package conflicts with an installed one. */
export async function installWithApt(
  names: readonly string[],
  onLine: (line: string) => void,
  { busyboxPath = unpackedBusyboxPath, retryMs = 2000 } = {},
): Promise<void> {
  const run = async (args: readonly string[], cwd?: string): Promise<void> => {
    // apt itself waits only for dpkg's lock, not for those of its lists and downloads.
    for (const dueMs = performance.now() + lockWaitSeconds * 1000; ; await sleep(retryMs)) {
      try {
        return await runManager('apt-get', ['-o', `DPkg::Lock::Timeout=${lockWaitSeconds}`], args, onLine, cwd);
      } catch (error) {
        if (!messageOf(error).includes('Could not get lock') || performance.now() > dueMs) throw error;
        onLine('waiting for another program that uses apt');
      }
    }
  };
  await run(['update']);
  // Debian boots with the package busybox, and busybox-static would replace it.
  const status = await runCommand('dpkg-query', ['--show', `--showformat=\${db:Status-Status}`, 'busybox']);
  const installed = names.filter((name) => name !== 'busybox-static' || status.stdout !== 'installed');
  if (installed.length > 0) await run(['install', '-y', '--no-install-recommends', '--no-remove', ...installed]);
  if (installed.length === names.length) return;
  const directory = mkdtempSync(join(tmpdir(), 'trireme-busybox-'));
  try {
    await run(['download', 'busybox-static'], directory);
    await unpackBusybox(directory, busyboxPath);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** `directory` contains the package and nothing else. */
async function unpackBusybox(directory: string, target: string): Promise<void> {
  const [archive = ''] = readdirSync(directory);
  await mustRun('dpkg-deb', ['--extract', join(directory, archive), join(directory, 'files')]);
  const program = ['usr/bin/busybox', 'bin/busybox'].map((path) => join(directory, 'files', path)).find(existsSync);
  if (!program) throw new CodedError('install-failed', `unpack ${archive}: it contains no busybox`);
  mkdirSync(dirname(target), { recursive: true });
  copyFileSync(program, `${target}.new`);
  chmodSync(`${target}.new`, 0o755);
  renameSync(`${target}.new`, target);
}

async function runManager(
  program: string,
  options: readonly string[],
  args: readonly string[],
  onLine: (line: string) => void,
  cwd?: string,
): Promise<void> {
  const child = spawn(program, [...options, ...args], {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C' },
  });
  const last: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      for (const line of text.split(/[\r\n]/).filter((part) => part.trim() !== '')) {
        last.push(line);
        if (last.length > 15) last.shift();
        onLine(line.slice(0, 60));
      }
    });
  }
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  if (code !== 0)
    throw new CodedError('install-failed', `${program} ${args[0]} failed (exit ${code}):\n${last.join('\n')}`);
}
