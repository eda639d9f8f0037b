/** What a unit starts: the release with this name, or with `followsLink` the one that the link "current" names. */
export type UnitStart = string;
export const followsLink: UnitStart = 'current';

export interface MachineLinks {
  /** The release that the link names. */
  readonly current: string | undefined;
  /** Absent if the machine has no such unit, or if the unit starts no installed release. */
  readonly server: UnitStart | undefined;
  readonly agent: UnitStart | undefined;
}

/** Each step is atomic, and durable before the next. */
export type LinkStep =
  | { readonly type: 'link'; readonly release: string }
  | { readonly type: 'unit'; readonly part: 'server' | 'agent'; readonly start: UnitStart };

/**
 * The steps that make one part of a machine start `release`. The link belongs to the server, and an agent beside it names its release
 * while that is another. So no boot between two steps starts a part with a program that was not tried for it, and an agent that goes
 * back never takes its server along. `isForward`: the release is on trial.
 */
export function planLinks(
  { current, server, agent }: MachineLinks,
  part: 'server' | 'agent',
  release: string,
  isForward: boolean,
): readonly LinkStep[] {
  const agentStarts = (start: UnitStart): LinkStep[] => [{ type: 'unit', part: 'agent', start }];
  if (part === 'agent' && server === followsLink) return agentStarts(release === current ? followsLink : release);
  const own: LinkStep[] = [
    { type: 'link', release },
    { type: 'unit', part, start: followsLink },
  ];
  if (part === 'agent') return own;
  const holdsAgent = isForward && agent === followsLink && current !== undefined && current !== release;
  return [...(holdsAgent ? agentStarts(current) : []), ...own, ...(agent === release ? agentStarts(followsLink) : [])];
}
