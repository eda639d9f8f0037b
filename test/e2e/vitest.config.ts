import { defineConfig, mergeConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import common from '../../vitest.config.ts';

// Keeps all traffic of the tests on this machine. Set here, so that the setup, the tests and their processes inherit
// it.
process.env.TRIREME_EGRESS = 'off';

// One real cluster serves all files. Files run one after another in order of their names; destructive ones come last.
class ByName extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return [...files].sort((a, b) => (a.moduleId < b.moduleId ? -1 : 1));
  }
}

export default mergeConfig(
  common,
  defineConfig({
    test: {
      globalSetup: ['./src/global-setup.ts'],
      fileParallelism: false,
      sequence: { sequencer: ByName, concurrent: false, shuffle: false },
    },
  }),
);
