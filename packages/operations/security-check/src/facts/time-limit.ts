/** How long the check waits for one answer. A missing answer fails a check, so the limit must suffice on a busy machine. */
export const timeoutMs = 30_000;
