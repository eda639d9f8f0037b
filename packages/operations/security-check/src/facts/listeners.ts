import { readdirSync, readFileSync } from 'node:fs';
import { isRunning } from '@trireme/adapter-supervisor';
import { linkTarget } from '@trireme/adapter-system';
import { parseListening } from '@trireme/base';
import type { Listener } from './security-facts.ts';

/** The addresses on which a process listens. Undefined if it does not run, or if the system does not show them: only Linux does. */
export function listenersOf(
  known: { readonly pid?: number; readonly startMark?: string } | undefined,
): readonly Listener[] | undefined {
  if (!known || !isRunning(known)) return undefined;
  const root = `/proc/${known.pid}`;
  try {
    const open = new Set(readdirSync(`${root}/fd`).map((name) => linkTarget(`${root}/fd/${name}`)));
    // Every process has open files, so this user may not read the links.
    if (![...open].some(Boolean)) return undefined;
    // A kernel without IPv6 has no tcp6.
    return readdirSync(`${root}/net`)
      .filter((file) => file === 'tcp' || file === 'tcp6')
      .flatMap((file) => parseListening(readFileSync(`${root}/net/${file}`, 'utf8')))
      .filter(({ inode }) => open.has(`socket:[${inode}]`))
      .map(({ address, port }) => ({ address, port }));
  } catch {
    return undefined;
  }
}
