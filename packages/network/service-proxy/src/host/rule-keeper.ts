import { messageOf } from '@trireme/base';
import type { ConnectionTable, Logger, PacketFilter } from '@trireme/ports';
import { changeNft } from '../change-nft.ts';
import { renderNft } from '../render-nft.ts';
import { renewNft } from '../renew-nft.ts';
import type { RuleSet } from '../rule-set.ts';
import type { RuleChange, RuleTable } from '../rule-table.ts';
import { staleConnections } from '../stale-connections.ts';
import { staleFlows } from '../stale-flows.ts';
import type { SyncKind } from './proxy-metrics.ts';

export interface RuleKeeper {
  /**
   * Makes the kernel's table match `wanted`. With `compare` it also repairs changes by other programs. Throws the error of
   * the kernel if that refuses the rules.
   */
  keep(wanted: RuleSet, compare: boolean): Promise<SyncKind>;
  /**
   * As `keep`, for a large table. It does not list the kernel's table after a change, so the next call with `compare` replaces
   * the table.
   */
  keepTable(wanted: Pick<RuleTable, 'takeChange' | 'whole'>, compare: boolean): Promise<SyncKind>;
  /** False if another program has deleted or replaced the table. Cheap, because it reads no rules. */
  isInPlace(): Promise<boolean>;
}

export interface RuleKeeperDeps {
  readonly nft: PacketFilter;
  readonly conntrack: ConnectionTable;
  readonly logger: Logger;
  /** Called for each transaction that the kernel refuses. */
  refused(): void;
}

export function createRuleKeeper(deps: RuleKeeperDeps): RuleKeeper {
  const { nft, logger } = deps;
  /** The kernel has the rules of the last call. */
  let isApplied = false;
  let lastWanted: RuleSet | undefined;
  /** The kernel's listing of these rules; undefined if it was not read. */
  let listing: string | undefined;
  /** The table that this keeper has made last. */
  let made: { readonly family: RuleSet['family']; readonly handle: number | undefined } | undefined;

  const isIntact = async ({ family, table }: RuleSet): Promise<boolean> => {
    if (listing === undefined) return false;
    if ((await nft.list(family)) === listing) return true;
    logger.log('warn', 'another program changed the packet filter of this node; replacing it', { table });
    return false;
  };

  const sync = async (next: RuleChange | undefined, whole: () => RuleSet, compare: boolean): Promise<SyncKind> => {
    const change = isApplied ? next : undefined;
    isApplied = false;
    const kind = change && (!compare || (await isIntact(change.after))) ? await tryChange(deps, change) : undefined;
    if (change && kind) {
      if (kind === 'partial') listing = undefined;
      await forget(deps, change);
    } else {
      const after = whole();
      await renew(deps, after);
      made = { family: after.family, handle: await nft.handle?.(after.family) };
      await forget(deps, change ?? { after });
      listing = await nft.list(after.family);
    }
    isApplied = true;
    return kind ?? 'full';
  };

  return {
    async keep(wanted, compare) {
      const change = lastWanted && { before: lastWanted, after: wanted };
      lastWanted = wanted;
      const kind = await sync(change, () => wanted, compare);
      listing ??= await nft.list(wanted.family);
      return kind;
    },
    async isInPlace() {
      if (!made || (await nft.handle?.(made.family)) === made.handle) return true;
      // A saved copy of the table has the same listing, and the next comparison must still renew it.
      listing = undefined;
      logger.log('warn', 'another program deleted the packet filter of this node; restoring it');
      return false;
    },
    keepTable: (wanted, compare) => sync(wanted.takeChange(), () => wanted.whole(), compare),
  };
}

export async function areInPlace(keepers: readonly (Pick<RuleKeeper, 'isInPlace'> | undefined)[]): Promise<boolean> {
  return !(await Promise.all(keepers.map((keeper) => keeper?.isInPlace()))).includes(false);
}

async function apply({ nft, refused }: RuleKeeperDeps, script: string): Promise<void> {
  try {
    await nft.apply(script);
  } catch (error) {
    refused();
    throw error;
  }
}

/** Undefined if the kernel refuses the change. */
async function tryChange(deps: RuleKeeperDeps, { before, after }: RuleChange): Promise<SyncKind | undefined> {
  const script = changeNft(before, after);
  if (script === '') return 'none';
  try {
    await apply(deps, script);
    return 'partial';
  } catch (error) {
    deps.logger.log('warn', 'the kernel refused a change of rules; replacing all rules', { error: messageOf(error) });
    return undefined;
  }
}

/** Replaces the table. Keeps the client sessions recorded in it if the kernel can. */
async function renew(deps: RuleKeeperDeps, wanted: RuleSet): Promise<void> {
  const whole = renderNft(wanted);
  const hasSessions = wanted.sets.some(({ flags }) => flags?.includes('dynamic'));
  const withSessions = hasSessions ? renewNft(await deps.nft.list(wanted.family), wanted) : whole;
  if (withSessions !== whole) {
    try {
      return await apply(deps, withSessions);
    } catch (error) {
      deps.logger.log('info', 'could not keep client sessions in the new rules', { error: messageOf(error) });
    }
  }
  await apply(deps, whole);
}

/** Ends tracked connections to endpoints that are gone, so that their clients reach another endpoint. */
async function forget(
  { conntrack, logger }: RuleKeeperDeps,
  { before, after }: { readonly before?: RuleSet; readonly after: RuleSet },
): Promise<void> {
  try {
    const flows = before ? undefined : await conntrack.listUdp?.(after.family);
    const filters = flows ? staleFlows(flows, after) : staleConnections(before, after);
    for (const filter of filters) await conntrack.forget(filter);
  } catch (error) {
    // The new rules are in force, and old connections end by their own timeout.
    logger.log('warn', 'could not forget connections to a removed endpoint', { error: messageOf(error) });
  }
}
