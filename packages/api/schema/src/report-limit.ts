const maxCharacters = 1_000_000;

/**
 * Limits a list of errors with paths. Each error repeats its path, so a small body with many errors below one long or deep path
 * would otherwise exhaust the memory.
 */
export class ReportLimit {
  private left = maxCharacters;

  /** Further errors are left out. The first error always has room. */
  get isReached(): boolean {
    return this.left <= 0;
  }

  /** Counts the steps of a path, or whole messages. */
  count(texts: readonly (string | number)[]): void {
    for (const text of texts) this.left -= String(text).length + 1;
  }
}
