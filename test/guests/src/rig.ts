import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { followGuide } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { createGuest, type Guest, limitMs } from './guest.ts';
import { cardOf, createNetwork, type Router } from './network.ts';
import type { RunPlan } from './run-plan.ts';

/** The three machines of the guide, and their router. */
export interface Rig {
  readonly m1: Guest;
  readonly m2: Guest;
  readonly m3: Guest;
  readonly guests: readonly Guest[];
  readonly router: Router;
  /** /mnt/nas of the guests. */
  readonly nas: string;
  /** For files that end with the run. */
  readonly scratch: string;
  readonly logs: string;
  /** Boots guests, and waits until they answer. */
  boot(...guests: readonly Guest[]): Promise<void>;
  /** Follows lines of a guide. Returns the last output of each. */
  follow(lines: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Waits until three members and three nodes are ready, and returns their versions. */
  untilAllReady(): Promise<readonly string[]>;
}

/** One step of a scenario. It throws if it fails, and may return what it measured. */
export interface Stage {
  readonly name: string;
  run(): Promise<unknown>;
}

/** The guests and the router are off. */
export async function createRig(plan: RunPlan): Promise<Rig> {
  const cards = [1, 2, 3].map(cardOf);
  const router = await createNetwork(cards, plan.scratch);
  const processors = allowedProcessors();
  // With two processors, the guest with the database has its own.
  const processorOf = (index: number): number => processors[Math.floor((index * processors.length) / 3)] ?? 0;
  const guests = cards.map((card, index) => createGuest(plan, `m${index + 1}`, card, processorOf(index)));
  const [m1, m2, m3] = guests as [Guest, Guest, Guest];
  const named = (name: string) => guests.find((guest) => guest.name === name) as Guest;
  const boot = async (...some: readonly Guest[]): Promise<void> => {
    for (const guest of some) await guest.powerOn();
    for (const guest of some) await guest.untilReachable();
  };
  return {
    m1,
    m2,
    m3,
    guests,
    router,
    nas: plan.nas,
    scratch: plan.scratch,
    logs: plan.logs,
    boot,
    follow: (lines) =>
      followGuide(lines, {
        run: (name, command) => named(name).run(command),
        async replaceDisk(name) {
          await named(name).wipeDisks();
          await boot(named(name));
        },
      }),
    untilAllReady: () => eventually('all members and nodes are ready', () => versionsIfReady(m2), limitMs),
  };
}

function allowedProcessors(): readonly number[] {
  const [, list = '0'] = /^Cpus_allowed_list:\s*(.*)$/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
  });
}

interface Part {
  readonly ready?: boolean;
  readonly state?: string;
  readonly version: string;
}

async function versionsIfReady(server: Guest): Promise<readonly string[] | undefined> {
  const { stdout } = await server.run('sudo trireme status -o json');
  const { members, nodes } = JSON.parse(stdout) as Record<'members' | 'nodes', readonly Part[]>;
  const ready = [...members, ...nodes].filter((part) => part.ready || part.state === 'ready');
  return ready.length === 6 ? [...new Set(ready.map((part) => part.version))] : undefined;
}

/** The guide to three machines, of this checkout or of a commit. */
export function readGuide(commit?: string): string {
  const checkout = join(import.meta.dirname, '../../..');
  const path = 'docs/guides/three-machines.md';
  if (commit === undefined) return readFileSync(join(checkout, path), 'utf8');
  return execFileSync('git', ['-C', checkout, 'show', `${commit}:${path}`], { encoding: 'utf8' });
}
