import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Command } from './processes.ts';

/** Trireme as another clone has it, the peer of `--against`. */
export interface Release {
  /** 'trireme 66b303d' */
  readonly title: string;
  readonly root: string;
  /** With the clone's flags for Node, and with the same Node as our side. */
  readonly command: Command;
}

/** Installs and builds the clone if needed. */
export function prepareRelease(clone: string): Release {
  const root = resolve(clone);
  if (!existsSync(join(root, 'trireme'))) throw new Error(`--against ${clone}: this is not a clone of Trireme`);
  execFileSync(join(root, 'trireme'), ['--help'], { stdio: ['ignore', 'ignore', 'inherit'] });
  const commit = execFileSync('git', ['-C', root, 'rev-parse', '--short', 'HEAD'], { encoding: 'utf8' }).trim();
  const args = [join(root, 'tools/launch.sh'), process.execPath, join(root, 'dist/trireme.mjs')];
  return { title: `trireme ${commit}`, root, command: { program: 'sh', args } };
}
