import { basename, join, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { hangMs } from './packages/testing/programs/src/eventually.ts';
import { compileCacheOf } from './tools/ci/compile-cache.ts';
import { createTestReporter } from './tools/ci/report-tests.ts';
import { unitTests } from './tools/ci/unit-tests.ts';

// Configures each package, and at the root one run of all unit tests. Each run writes its results to dist/test-results, from
// where `./trireme test` adds them up.
const workspaceRoot = import.meta.dirname;
const isWorkspace = process.cwd() === workspaceRoot;
const reportFile =
  process.env.TRIREME_TEST_REPORT ??
  join(workspaceRoot, 'dist/test-results', `${isWorkspace ? 'unit' : basename(process.cwd())}.json`);

// A test in test/ or tools/ may wait for a whole series of real processes.
const testLimitMs = /^(test|tools)\b/.test(relative(workspaceRoot, process.cwd())) ? 6 * hangMs : 2 * hangMs;

process.env.NODE_COMPILE_CACHE ??= compileCacheOf(workspaceRoot);
// No test may use the Docker or Podman of the machine.
process.env.TRIREME_DRIVER = 'direct';

/**
 * Tests of adapters wait for the kernel, so they run first, while the simulations keep the processors busy. The slow tests in a
 * package's test/ follow, and the quick ones let all workers end together.
 */
class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number =>
      [/^packages\/adapters\//, /\/test\//, /^(apps|packages\/operations)\//, /./].findIndex((place) =>
        place.test(relative(workspaceRoot, moduleId)),
      );
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b));
  }
}

export default defineConfig({
  test: {
    include: isWorkspace ? [...unitTests] : ['**/*.test.ts'],
    passWithNoTests: true,
    reporters: ['default', createTestReporter({ workspaceRoot, reportFile })],
    // Not threads: while one thread starts a program, the child holds the sockets and files that another has just closed.
    pool: 'forks',
    // All cores are busy, so helper threads gain nothing. With a large young generation, that saves a tenth of the CPU time.
    execArgv: isWorkspace ? ['--single-threaded-gc', '--min-semi-space-size=128', '--max-semi-space-size=128'] : [],
    // Node loads the sources itself, as in production, and keeps the compiled code for other files and packages. That takes
    // half the CPU time of vite's module runner. `vi.mock` and `vi.resetModules` do not work with it.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    // Test files share loaded modules: loading them takes longer than most tests.
    isolate: false,
    restoreMocks: true,
    sequence: { sequencer: SlowFirst },
    setupFiles: [join(workspaceRoot, 'tools/ci/prepare-file.ts')],
    // Only a test that hangs reaches these limits, even on a busy machine.
    testTimeout: testLimitMs,
    hookTimeout: testLimitMs,
    expect: { poll: { timeout: hangMs } },
  },
});
