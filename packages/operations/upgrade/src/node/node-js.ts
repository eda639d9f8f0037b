import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeJs } from '@trireme/upgrade-api';
import { thisNodeJs } from '@trireme/upgrade-api/node';

/** Undefined if the executable does not run on this machine. */
export function nodeJsAt(file: string): NodeJs | undefined {
  const { stdout } = spawnSync(file, ['--version'], { encoding: 'utf8', timeout: 30_000 });
  const version = /^v(\d+\.\d+\.\d+)/.exec(stdout ?? '')?.[1];
  return version === undefined ? undefined : { version, platform: thisNodeJs.platform };
}

/**
 * The Node.js that comes with a program: that of a checkout, of a release or of an unpacked single executable. The npm package has
 * none, and comes with the Node.js of this command.
 */
export function nodeJsOfProgram(path: string): { readonly file: string; readonly nodeJs: NodeJs } {
  for (const place of ['node', `node_modules/node-${thisNodeJs.platform}/bin/node`]) {
    const nodeJs = existsSync(join(path, place)) ? nodeJsAt(join(path, place)) : undefined;
    if (nodeJs) return { file: realpathSync(join(path, place)), nodeJs };
  }
  return { file: process.execPath, nodeJs: thisNodeJs };
}
