import { createProgress } from '@trireme/adapter-terminal';
import { messageOf } from '@trireme/base';
import { checkContainerHost, installPackages, installRclone, installTestPackages } from '@trireme/machine/host-check';
import type { Command } from 'commander';
import { examples } from '../options/index.ts';

export function registerInstall(program: Command): void {
  program
    .command('install')
    .description('install the system packages that real nodes need (`up` does so, too)')
    .option('--for-tests', 'also install programs that only the tests need, such as etcd')
    .addHelpText('after', examples('install'))
    .action(async ({ forTests }: { readonly forTests?: boolean }) => {
      await runInstall();
      if (forTests) await installForTests();
    });
}

/**
 * Installs packages if real containers can run on this machine. Otherwise prints the reason and succeeds, because simulated nodes need
 * no packages.
 */
async function runInstall(): Promise<void> {
  const progress = createProgress();
  const host = await checkContainerHost();
  if (host.ready) {
    progress.line('All system packages for real nodes are installed.');
  } else if (host.capable) {
    progress.line(`Installing: ${host.missingPackages.join(' ')}`);
    await progress.stage('install system packages', (note) => installPackages(host.missingPackages, note));
  } else {
    progress.line(
      `Not installing: ${host.reasons.join(', ')}. Until that is corrected, this machine can only run simulated nodes.`,
    );
  }
}

/** Continues if the packages cannot be installed: tests that need them are skipped. */
async function installForTests(): Promise<void> {
  const progress = createProgress();
  const { missing, why } = await progress.stage('install programs for the tests', installTestPackages);
  if (missing.length > 0)
    progress.line(`Missing for the tests: ${missing.join(', ')} (${why}). Tests that need them are skipped.`);
  await installRclone().catch((error: unknown) =>
    progress.line(`Missing for the tests: rclone 1.65 or newer (${messageOf(error)}). Tests with S3 are skipped.`),
  );
}
