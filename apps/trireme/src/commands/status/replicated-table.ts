import { formatTable } from '@trireme/adapter-terminal';
import type { ClusterStatus } from '@trireme/status';

const shownVolumes = 10;

export function replicatedTable({ replicated = [] }: ClusterStatus): string | undefined {
  if (replicated.length === 0) return undefined;
  const rows = replicated
    .slice(0, shownVolumes)
    .map(({ name, goodCopies, copies }) => [
      name,
      `${goodCopies} of 2`,
      copies.map(({ node, text }) => `${node}: ${text}`).join('; '),
    ]);
  const more = replicated.length - rows.length;
  return (
    formatTable(['REPLICATED', 'GOOD', 'COPIES'], rows) +
    (more > 0 ? `\n${more} more are in: ./trireme volume list` : '')
  );
}
