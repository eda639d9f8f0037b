// These commands each contain the whole control plane. As one part, they add it to a release once instead of five times.
export { generateTypes } from '@trireme/cluster/node';
export { runBlame } from './blame/run-blame.ts';
export { runCheckResilience } from './check/check-resilience.ts';
export { runSimulate } from './simulate/run-simulate.ts';
export { runWhatIf } from './what-if/run-what-if.ts';
