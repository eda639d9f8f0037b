/**
 * Decides what a node reports about its copy of a replicated volume, and what it does next. Pure functions.
 *
 * @example
 * const { assignment, mayWriteAlone } = await arbiter.report({ volume, known, report: reportOf(facts) });
 * const step = nextStep({ ...facts, assignment }, mayWriteAlone);
 */
export type { CopyFacts, DeviceState, DiskState, Link, LocalCopy } from './copy-facts.ts';
export { nextStep, type Step } from './next-step.ts';
export { reportOf } from './report.ts';
