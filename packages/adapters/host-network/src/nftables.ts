import type { PacketFilter } from '@trireme/ports';
import { runTool, type ToolDeps, toolError } from './run-tool.ts';

export interface NftablesOptions {
  /** The table that `list` returns. Default trireme. */
  readonly table?: string | undefined;
}

interface ShownTables {
  readonly nftables: readonly { readonly table?: { readonly name: string; readonly handle: number } }[];
}

/** Implements `PacketFilter` with the program nft. */
export function createNftables(deps: ToolDeps, options: NftablesOptions = {}): PacketFilter {
  const { table = 'trireme' } = options;
  return {
    async apply(script) {
      const argv = ['nft', '-f', '-'];
      const result = await runTool(deps, argv, script);
      if (result.code !== 0) throw toolError('nft-failed', 'change the packet filter', argv, result);
      deps.logger.log('debug', 'packet filter changed', { lines: script.split('\n').length });
    },
    async handle(family) {
      const argv = ['nft', '--json', 'list', 'tables', family];
      const result = await runTool(deps, argv);
      if (result.code !== 0) throw toolError('nft-failed', 'read the packet filter', argv, result);
      const { nftables } = JSON.parse(result.stdout) as ShownTables;
      return nftables.find((entry) => entry.table?.name === table)?.table?.handle;
    },
    async list(family) {
      const argv = ['nft', '--stateless', '--numeric', 'list', 'table', family, table];
      const result = await runTool(deps, argv);
      if (result.code === 0) return withoutDynamicElements(result.stdout);
      if (result.stderr.includes('No such file or directory')) return '';
      throw toolError('nft-failed', 'read the packet filter', argv, result);
    },
  };
}

/**
 * Removes the elements of dynamic sets from a listing of nft. Packets fill these sets, so their elements change all the
 * time.
 */
function withoutDynamicElements(listing: string): string {
  const kept: string[] = [];
  let inDynamicSet = false;
  let inElements = false;
  for (const line of listing.split('\n')) {
    if (/^\t(?:set|map|chain) /.test(line)) inDynamicSet = false;
    if (/^\t\tflags .*\bdynamic\b/.test(line)) inDynamicSet = true;
    if (inDynamicSet && /^\t\telements = \{/.test(line)) inElements = true;
    if (!inElements) kept.push(line);
    if (line.endsWith('}')) inElements = false;
  }
  return kept.join('\n');
}
