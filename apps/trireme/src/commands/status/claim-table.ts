import { formatDuration, formatTable } from '@trireme/adapter-terminal';
import type { ClusterStatus } from '@trireme/status';

const shownClaims = 10;

/** The claims with a problem come first, then those with the oldest copies. */
export function claimTable({ claims = [], runtime }: ClusterStatus, nowMs: number): string | undefined {
  if (claims.length === 0 || runtime === 'simulated') return undefined;
  const rows = claims
    .toSorted((a, b) => Number(!a.problem) - Number(!b.problem) || (a.lastCopyMs ?? 0) - (b.lastCopyMs ?? 0))
    .slice(0, shownClaims)
    .map(({ name, node, report, lastCopyMs, problem = '' }) => {
      const age = lastCopyMs ? `${formatDuration(Math.max(0, nowMs - lastCopyMs))} ago` : 'none';
      return [name, node, { listed: age, unlisted: 'not copied', unknown: 'unknown' }[report], problem];
    });
  const more = claims.length - rows.length;
  const rest = more > 0 ? `\n${more} more are in: ./trireme status -o json` : '';
  return formatTable(['CLAIM', 'NODE', 'LAST-WHOLE-COPY', 'PROBLEM'], rows) + rest;
}
