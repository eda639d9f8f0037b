import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { signalAll } from '@trireme/adapter-node-os';
import { byteStreamOf, commandEnvironment, mustRun, runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { ByteStream, Time } from '@trireme/ports';
import type { FileUsage, TransferPass } from '@trireme/rules/volumes';
import { joinStreams } from '@trireme/streaming';

export interface RsyncRun {
  readonly time: Time;
  readonly directory: string;
  /** Leads to the rsync of the other node. */
  readonly stream: ByteStream;
  readonly pass: TransferPass;
  readonly signal: AbortSignal;
}

/** The chroot keeps a running pod from leading rsync to the node's files by a symbolic link. */
const senderConfig = `log file = /dev/null
reverse lookup = no
[volume]
path = %VOLUME%
use chroot = yes
read only = yes
uid = 0
gid = 0
numeric ids = yes
munge symlinks = no
`;

/** Takes the place of ssh, and connects rsync to the descriptor 3. rsync waits for its end, so it ends with the sender. */
const remoteShell = `sh -c 'exec 4<&0; cat <&4 >&3 & exec cat <&3'`;
/** rsync's exit codes for files that changed or vanished while it read them. */
const changedCodes = [23, 24];
const unlimited = { timeoutMs: 0 };

export async function requireRsync(): Promise<void> {
  if ((await runCommand('rsync', ['--version'])).code !== 0)
    throw new CodedError('refused', 'the node lacks the program rsync. Install the package rsync');
}

/** Lets the other node read the directory, and nothing else. Only the receiver knows whether the copy is whole. */
export async function sendFiles(run: RsyncRun): Promise<void> {
  const scratch = await mkdtemp(join(tmpdir(), 'trireme-rsync-'));
  try {
    await writeFile(join(scratch, 'config'), senderConfig);
    const script = 'exec rsync --server --daemon --config="$0" . <&3 >&3';
    await runOnStream('sh', ['-c', script, join(scratch, 'config')], run, changedCodes);
  } finally {
    await rm(scratch, { recursive: true });
  }
}

/** Makes the directory equal to that of the sender, and writes it to the disk. */
export async function receiveFiles(run: RsyncRun): Promise<void> {
  const { directory, pass } = run;
  // rsync never separates two names of one file while their contents are equal.
  if (pass === 'relink') await mustRun('find', [directory, '!', '-type', 'd', '-links', '+1', '-delete'], unlimited);
  const args = [
    ...['--archive', '--hard-links', '--acls', '--xattrs', '--sparse', '--numeric-ids', '--modify-window=-1'],
    ...['--delete-before', pass === 'live' ? '--partial' : '--checksum'],
    ...['--blocking-io', '--rsh', remoteShell, 'sender::volume/', `${directory}/`],
  ];
  await runOnStream('rsync', args, run, pass === 'live' ? changedCodes : []);
  await mustRun('sync', ['-f', directory], unlimited);
}

async function runOnStream(command: string, args: string[], run: RsyncRun, harmless: readonly number[]): Promise<void> {
  const { directory, stream, signal } = run;
  signal.throwIfAborted();
  const env = { ...commandEnvironment(), VOLUME: directory };
  const child = spawn(command, args, { env, detached: true, stdio: ['ignore', 'ignore', 'pipe', 'pipe'] });
  const stop = (): void => signalAll(child.pid ? [-child.pid] : [], 'SIGKILL');
  signal.addEventListener('abort', stop);
  child.once('exit', stop);
  // A sender does not notice the end of its input while it can write.
  joinStreams(stream, byteStreamOf(child.stdio[3] as Duplex), run.time);
  await succeeds('rsync', child, harmless).finally(() => signal.removeEventListener('abort', stop));
}

async function succeeds(name: string, child: ChildProcess, harmless: readonly number[]): Promise<void> {
  let errors = '';
  child.stderr?.on('data', (text) => {
    errors = `${errors}${text}`.slice(0, 1000);
  });
  const [code, signal] = await once(child, 'close');
  if (code !== 0 && !harmless.includes(code)) throw new Error(`${name} ended with ${code ?? signal}: ${errors.trim()}`);
}

/** `isLive`: files may vanish meanwhile. */
export async function measureFiles(directory: string, isLive: boolean): Promise<FileUsage> {
  const child = spawn('find', [`${directory}/`, '-printf', '%y %n %b %D:%i\\n'], { env: commandEnvironment() });
  const usage = { inodes: 0, usedBytes: 0, largestFileBytes: 0 };
  const linked = new Set<string | undefined>();
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [type, links, blocks, inode] = line.split(' ');
    if (linked.has(inode)) return;
    if (type !== 'd' && links !== '1') linked.add(inode);
    usage.inodes++;
    usage.usedBytes += Number(blocks) * 512;
    usage.largestFileBytes = Math.max(usage.largestFileBytes, Number(blocks) * 512);
  });
  await succeeds('find', child, isLive ? [1] : []);
  return usage;
}
