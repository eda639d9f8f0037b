/** A snapshot in the repository. That of a cluster has the tag `member`, and that of a volume `claim` and `volume`. */
export interface Copy {
  readonly id: string;
  /** Names the cluster. */
  readonly host: string;
  readonly tags: Readonly<Record<string, string>>;
  /** When its upload began. */
  readonly takenAtMs: number;
  readonly isIncomplete?: true;
}

/** The place of a backup in its cluster's past. It does not depend on clocks. */
export interface Position {
  /** Raised each time that a restored cluster takes over the repository. */
  readonly era: number;
  readonly revision: number;
}

export function tagsOfBackup(member: string, { era, revision }: Position, takenAtMs: number): Copy['tags'] {
  return { member: member.replaceAll(',', '_'), era: `${era}`, revision: `${revision}`, taken: `${takenAtMs}` };
}

/** Undefined for copies of volumes, and for those of 0.3. */
function positionOf({ tags }: Copy): Position | undefined {
  const [era, revision] = [Number(tags.era), Number(tags.revision)];
  return tags.member !== undefined && era >= 0 && revision >= 0 ? { era, revision } : undefined;
}

export function comparePositions(a: Position, b: Position): number {
  return a.era - b.era || a.revision - b.revision;
}

/** The copies that state their position, the best last. */
export function byPosition<C extends Copy>(copies: readonly C[]): readonly (Position & { readonly copy: C })[] {
  return copies
    .flatMap((copy) => {
      const position = copy.isIncomplete ? undefined : positionOf(copy);
      return position ? [{ ...position, copy }] : [];
    })
    .toSorted((a, b) => comparePositions(a, b) || a.copy.takenAtMs - b.copy.takenAtMs);
}
