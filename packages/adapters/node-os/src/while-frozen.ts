import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { type CgroupHierarchies, freezerOf, thawCgroup } from './cgroup-tree.ts';
import { pause } from './processes.ts';

/** A process of its own freezes and thaws, so the groups thaw at once if this process dies, and at the limit if it hangs. */
const guardScript = `trap '' HUP INT TERM
frozen=$1 thawed=$2 seconds=$3; shift 3
for file; do echo "$frozen" >"$file"; done
timeout --foreground --signal=KILL "$seconds" cat
for file; do echo "$thawed" >"$file"; done`;

/**
 * Runs `work` while no process of the groups runs. After `limitMs` they thaw, and the signal of `work` aborts. Throws 'thawed' unless they
 * were frozen from its start to its end. Calls for one group must not overlap.
 */
export async function whileFrozen(
  hierarchies: CgroupHierarchies,
  groups: readonly string[],
  limitMs: number,
  work: (thawed: AbortSignal) => Promise<void>,
): Promise<void> {
  const freezer = freezerOf(hierarchies);
  if (!freezer) throw new CodedError('no-freezer', 'pause processes: the cgroup controller "freezer" is not mounted');
  const { mount, file, frozen, thawed, stateFile, frozenState } = freezer;
  const areFrozen = async (): Promise<boolean> => {
    const states = await Promise.all(groups.map((group) => readFile(join(mount, group, stateFile), 'utf8')));
    return states.every((state) => state.includes(frozenState));
  };
  const files = groups.map((group) => join(mount, group, file));
  // For timeout, 0 means no limit.
  const args = ['-c', guardScript, 'sh', frozen, thawed, String(Math.max(1, limitMs) / 1000), ...files];
  const guard = spawn('sh', args, { env: commandEnvironment(), detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  const end = new AbortController();
  const thaw = async (): Promise<void> => {
    end.abort(new CodedError('thawed', `the pause of at most ${limitMs / 1000} s ended before its work`));
    // The guard may have been killed.
    for (const group of groups) await thawCgroup(hierarchies, group);
  };
  const ended = once(guard, 'exit').then(thaw, thaw);
  try {
    while (!end.signal.aborted && !(await areFrozen())) await pause(2);
    end.signal.throwIfAborted();
    // On a bad disk, the work may never end.
    await Promise.race([work(end.signal), ended]);
    if (!(await areFrozen())) await thaw();
    end.signal.throwIfAborted();
  } finally {
    guard.stdin.destroy();
    await ended;
  }
}
