import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CodedError, messageOf } from '@trireme/base';
import { readManifest } from '@trireme/cluster';
import type { Change } from '@trireme/what-if';
import { isFolder } from '../../file-system.ts';
import type { WhatIfOptions } from './command-options.ts';

/** Checks the arguments and reads the manifests. `drain` is undefined without that word. */
export async function readChange(
  drain: readonly string[] | undefined,
  { nodes: count, like, kill, filename }: WhatIfOptions,
): Promise<Change> {
  if (drain?.length === 0)
    throw new CodedError('bad-options', 'what-if drain: the node is missing. Write: what-if drain node-1');
  if ((count === undefined) !== (like === undefined)) {
    throw new CodedError(
      'bad-options',
      'what-if: --nodes and --like must be given together. Write: --nodes +3 --like node-1',
    );
  }
  const apply = await Promise.all(filename.flatMap(filesAt).map(readChecked));
  return { apply, drain, kill, addNodes: count && like ? { count, like } : undefined };
}

function filesAt(path: string): readonly string[] {
  if (path === '-' || !isFolder(path)) return [path];
  const names = readdirSync(path).filter((name) => /\.(ya?ml|json)$/.test(name));
  if (names.length === 0)
    throw new CodedError('bad-manifest', `what-if: read ${path}: the folder has no .yaml, .yml or .json file`);
  return names.sort().map((name) => join(path, name));
}

async function readChecked(path: string): Promise<string> {
  try {
    const manifest = path === '-' ? await text(process.stdin) : readFileSync(path, 'utf8');
    // A program before a pipe may have failed, and "nothing changes" would hide that.
    if (readManifest(manifest).length === 0 && path === '-') throw new Error('it has no objects');
    return manifest;
  } catch (cause) {
    throw new CodedError(
      'bad-manifest',
      `what-if: read ${path === '-' ? 'standard input' : path}: ${messageOf(cause)}`,
      { cause },
    );
  }
}
