// npm run machines: follows the guide to three machines on Debian guests with their own kernel and systemd.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '@trireme/base';
import { fillNas } from './fill-nas.ts';
import { sshConfigText } from './guest.ts';
import { buildKernel, kernelPackage, kernelSources } from './kernel.ts';
import type { RunPlan } from './run-plan.ts';
import { scenarios } from './scenarios.ts';
import { buildSystemDisk } from './system-disk.ts';

const names = [...scenarios.keys()];
const usage = `Usage: npm run machines -- [--keep] [SCENARIO...]

  --keep    after a failure, leave the guests running until you press Ctrl-C
  SCENARIO  default: all of ${names.join(', ')}`;

/** Debian's packages, each with one of its programs. */
const neededPrograms = {
  bc: 'bc',
  bison: 'bison',
  'build-essential': 'gcc',
  'busybox-static': 'busybox',
  e2fsprogs: 'mke2fs',
  flex: 'flex',
  iproute2: 'ip',
  mmdebstrap: 'mmdebstrap',
  'openssh-client': 'ssh',
};

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function parse() {
  try {
    return parseArgs({ options: { keep: { type: 'boolean' }, help: { type: 'boolean' } }, allowPositionals: true });
  } catch (error) {
    return refuse(`${messageOf(error)}\n\n${usage}`);
  }
}

function requireFitMachine(): void {
  if (process.platform !== 'linux' || process.arch !== 'x64' || process.getuid?.() !== 0)
    refuse('The guests need Debian 12 or newer on x86-64, and root.');
  const missing = Object.entries(neededPrograms)
    .filter(([, program]) => spawnSync('sh', ['-c', `command -v ${program}`]).status !== 0)
    .map(([name]) => name);
  if (!existsSync(kernelSources)) missing.push(kernelPackage);
  if (missing.length > 0) refuse(`Packages are missing. Run: apt-get install ${missing.join(' ')}`);
}

/** Returns whether the scenario passed. */
async function runScenario(given: Pick<RunPlan, 'scenario' | 'keep' | 'kernel' | 'system'>): Promise<boolean> {
  // /tmp can be a tmpfs, which is too small for the disks.
  const scratch = mkdtempSync('/var/tmp/trireme-guests-');
  const logs = mkdtempSync(join(tmpdir(), `trireme-guests-${given.scenario}-`));
  const [memory, nas, sshConfig] = [join(scratch, 'memory'), join(scratch, 'nas'), join(scratch, 'ssh-config')];
  const plan: RunPlan = { ...given, scratch, logs, memory, nas, sshConfig };
  try {
    mkdirSync(memory);
    writeFileSync(sshConfig, sshConfigText(join(plan.system, 'key')));
    await fillNas(nas);
    if (interrupt.signal.aborted) return false;
    // The scenario ends when its input closes, also if this process is killed. Guests, links and mounts end with its namespaces.
    const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
    const program = [process.execPath, join(import.meta.dirname, 'scenario-process.ts'), JSON.stringify(plan)];
    const child = spawn('unshare', [...namespaces, ...program], {
      stdio: ['pipe', 'inherit', 'inherit'],
      detached: true,
    });
    interrupt.signal.addEventListener('abort', () => child.stdin.destroy());
    if (plan.keep) console.log(`To log in: nsenter --target ${child.pid} --net ssh -F ${sshConfig} 10.0.0.1`);
    const [code] = await once(child, 'exit');
    if (code === 0) rmSync(logs, { recursive: true });
    else console.log(`The commands and the guests' journals are in ${logs}`);
    return code === 0;
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

const { values, positionals } = parse();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
for (const name of positionals) if (!names.includes(name)) refuse(`There is no scenario '${name}'.\n\n${usage}`);
requireFitMachine();
const [kernel, system] = [await buildKernel(), await buildSystemDisk()];

const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort());
const failed: string[] = [];
for (const scenario of positionals.length > 0 ? positionals : names)
  if (interrupt.signal.aborted || !(await runScenario({ scenario, keep: values.keep ?? false, kernel, system })))
    failed.push(scenario);
console.log(failed.length === 0 ? 'All stages passed.' : `Not passed: ${failed.join(', ')}.`);
process.exitCode = failed.length === 0 ? 0 : 1;
