// The commands on the history share one part of the bundle.
export { runDiff, runForget, runHistory } from './run-changes.ts';
export { runGet } from './run-get.ts';
export { runUndelete } from './run-undelete.ts';
