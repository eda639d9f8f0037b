import { spawnSync } from 'node:child_process';

/** Whether all programs are installed. If not, it prints which tests are skipped, so that a green run is not misread. */
export function hasPrograms(what: string, ...programs: readonly string[]): boolean {
  const missing = programs.filter((program) => spawnSync(program, ['--version']).error !== undefined);
  if (missing.length === 0) return true;
  console.error(`\n*** SKIPPED: ${what}. It needs ${missing.join(', ')}: install them. ***\n`);
  return false;
}

/** Whether real nodes can run here. If not, it prints which tests are skipped and why. */
export function canRunContainers(what: string): boolean {
  if (process.platform === 'linux' && process.getuid?.() === 0)
    return hasPrograms(what, 'containerd', 'runc', 'nft', 'ip');
  console.error(`\n*** SKIPPED: ${what}. It needs Linux and root. ***\n`);
  return false;
}
