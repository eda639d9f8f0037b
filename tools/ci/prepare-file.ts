import { flushCompileCache } from 'node:module';
import fc from 'fast-check';
import { afterAll, vi } from 'vitest';

// Runs before each test file.

// Property tests use the same seed in every run, so a commit always gets the same verdict. `npm run explore` sets the variable
// to try other seeds.
fc.configureGlobal({ seed: Number(process.env.TRIREME_TEST_SEED ?? 1) });

// nx and some terminals set this, and it would colour the output that tests compare.
delete process.env.FORCE_COLOR;

// The next file runs in the same process.
afterAll(() => void vi.unstubAllEnvs());

// Node would write the cache only at its exit, too late for the other workers and for programs that tests start.
afterAll(() => flushCompileCache());
