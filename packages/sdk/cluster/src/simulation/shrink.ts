/**
 * Reduces the faults of a failed run to some that still make it fail. `replay` returns the failed run, or undefined. One fault is
 * mostly enough, so each is first tried alone, in the given order. Undefined if no replay has failed.
 */
export async function shrink<Fault, Failed>(
  faults: readonly Fault[],
  replay: (faults: readonly Fault[]) => Promise<Failed | undefined>,
): Promise<{ readonly faults: readonly Fault[]; readonly failed: Failed } | undefined> {
  for (const fault of faults) {
    const failed = await replay([fault]);
    if (failed) return { faults: [fault], failed };
  }
  const whole = faults.length > 1 ? await replay(faults) : undefined;
  if (!whole) return undefined;
  let least: { readonly faults: readonly Fault[]; readonly failed: Failed } = { faults, failed: whole };
  for (const fault of faults.toReversed()) {
    const others = least.faults.filter((other) => other !== fault);
    const failed = others.length > 1 ? await replay(others) : undefined;
    if (failed) least = { faults: others, failed };
  }
  return least;
}
