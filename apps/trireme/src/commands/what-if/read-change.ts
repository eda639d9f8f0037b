import { CodedError } from '@trireme/base';
import type { Change } from '@trireme/what-if';
import type { ClusterOptions } from '../options/index.ts';
import { readManifestFiles } from '../options/manifest-files.ts';

export interface WhatIfOptions extends ClusterOptions {
  readonly filename: readonly string[];
  readonly recursive?: boolean;
  readonly namespace?: string;
  readonly nodes?: number;
  readonly like?: string;
  readonly kill: readonly string[];
  readonly save?: string;
  readonly output: 'text' | 'json';
}

/** Checks the arguments and reads the manifests. `drain` is undefined without that word. */
export async function readChange(
  drain: readonly string[] | undefined,
  { nodes: count, like, kill, filename, recursive = false }: WhatIfOptions,
): Promise<Change> {
  if (drain?.length === 0)
    throw new CodedError('bad-options', 'what-if drain: the node is missing. Write: what-if drain node-1');
  if ((count === undefined) !== (like === undefined)) {
    throw new CodedError(
      'bad-options',
      'what-if: --nodes and --like must be given together. Write: --nodes +3 --like node-1',
    );
  }
  const apply = await readManifestFiles(filename, { recursive });
  return { apply, drain, kill, addNodes: count && like ? { count, like } : undefined };
}
