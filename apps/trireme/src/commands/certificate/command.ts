import { type Command, Option } from 'commander';
import { type ClusterOptions, duration, examples, withCluster } from '../options/index.ts';
import type { RotateOptions } from './rotate.ts';

/** Replaces the keys that sign certificates and tokens. */
export function registerCertificate(program: Command): void {
  const certificate = program.command('certificate').description("replace the cluster's CAs and keys while it runs");
  const rotation = (name: string, description: string, subject: 'authorities' | 'service-account-key'): void => {
    withCluster(
      certificate
        .command(name)
        .description(description)
        .addOption(
          new Option('--overlap <duration>', 'how long what the former key signed stays valid')
            .default(24 * 3_600_000, '24h')
            .argParser(duration),
        )
        .addHelpText('after', examples(`certificate ${name}`, `certificate ${name} --overlap 1h`)),
      'changes',
    ).action(async (options: RotateOptions) => {
      const { beginRotation } = await import('./rotate.ts');
      await beginRotation(subject, options);
    });
  };
  rotation(
    'rotate-ca',
    'replace the CAs, and renew all certificates of members, nodes and administrators',
    'authorities',
  );
  rotation('rotate-service-account-key', 'replace the key that signs service account tokens', 'service-account-key');
  withCluster(
    certificate
      .command('status')
      .description('print the progress of a rotation')
      .addHelpText('after', examples('certificate status')),
    'reads',
  ).action(async (options: ClusterOptions) => {
    const { printRotation } = await import('./rotate.ts');
    await printRotation(options);
  });
}
