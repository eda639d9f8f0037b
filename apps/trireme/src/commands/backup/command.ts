import { defaultConfigFile } from '@trireme/adapter-installation';
import type { ClaimName } from '@trireme/backup';
import { backupJobCommand } from '@trireme/server';
import { type Command, Option } from 'commander';
import { serverOption } from '../config/setting-option.ts';
import { claimName, examples, file, newFile, nonEmpty, withCluster, withLocalCluster } from '../options/index.ts';
import type { BackupCommandOptions as Options } from './command-options.ts';

const load = () => import('./run-backup.ts');
const fromRepository = '--backup-repository sftp:backup@nas:/cluster --passphrase-file passphrase.txt';

export function registerBackup(program: Command): void {
  const backup = program.command('backup').description('save a cluster in one encrypted file, and bring it back');
  const subcommand = (name: string, description: string, ...lines: readonly string[]): Command =>
    backup
      .command(name)
      .description(description)
      .addHelpText('after', examples(...lines.map((line) => `backup ${name} ${line}`.trim())));
  const ofFile = 'cluster.tar.age --passphrase-file passphrase.txt';
  withCluster(subcommand('save', 'save store, keys, CAs and settings in a file, and verify it', ofFile), 'saves')
    .argument('<file>', 'the file to write', newFile)
    .addOption(passphraseFile())
    .action(async (path: string, options: Options) => (await load()).save(path, options));
  withRepository(
    withLocalCluster(
      subcommand(
        'restore',
        'make this machine the only server of the saved cluster',
        ofFile,
        `latest ${fromRepository}`,
      ),
      'changes',
    ),
    'take the backup from this restic repository',
  )
    .argument('<backup>', 'a file; with --backup-repository, an id or "latest"', nonEmpty)
    .addOption(passphraseFile())
    .option('--config <file>', `the configuration file that gets the settings (default: ${defaultConfigFile})`, newFile)
    .option('--force', 'replace the data of a stopped server or cluster; a copy is kept')
    .action(async (name: string, options: Options) => (await load()).restore(name, options));
  withRepository(
    withCluster(
      subcommand('verify', 'open all of a backup, and print what it holds', ofFile, `latest ${fromRepository}`),
      'reads',
    ),
    'take the backup from this restic repository',
  )
    .argument('<backup>', 'a file; with --backup-repository, an id or "latest"', nonEmpty)
    .addOption(passphraseFile())
    .action(async (name: string, options: Options) => (await load()).verify(name, options));
  withRepository(
    withCluster(
      subcommand('list', 'list the scheduled backups, and the copies in the repository', '', fromRepository),
      'reads',
    ),
    'list this restic repository, without a cluster',
  )
    .addOption(passphraseFile())
    .addOption(new Option('-o, --output <format>', 'how to print them').choices(['table', 'json']).default('table'))
    .action(async (options: Options) => (await load()).list(options));
  withCluster(
    subcommand('passphrase', 'print the passphrase of scheduled backups, to keep it elsewhere', ''),
    'reads',
  ).action(async (options: Options) => (await load()).printPassphrase(options));
  withCluster(subcommand('save-claim', "copy a claim's data to the repository now", 'default/data-db-0'), 'changes')
    .argument('<namespace/name>', 'a claim of the class standard', claimName)
    .action(async (claim: ClaimName, options: Options) => (await load()).saveOneClaim(claim, options));
  withCluster(
    subcommand(
      'restore-claim',
      "bring a claim's data back from the repository; no pod may use it",
      'default/data-db-0',
      'default/data-db-0 --snapshot 4f1c09ab --node m2',
    ),
    'changes',
  )
    .argument('<namespace/name>', 'a claim of the class standard', claimName)
    .option(
      '--snapshot <id>',
      'an id of ./trireme backup list (default: the newest whole copy; asks if in doubt)',
      nonEmpty,
    )
    .option('--node <name>', 'the node for the data (default: that of the volume, or any if it is gone)', nonEmpty)
    .action(async (claim: ClaimName, options: Options) => (await load()).restoreOneClaim(claim, options));
  backup
    .command(backupJobCommand, { hidden: true })
    .description('save the scheduled backup that standard input describes')
    .action(async () => (await load()).runJob());
}

function passphraseFile(): Option {
  return new Option(
    '--passphrase-file <file|->',
    "a file with the passphrase; - for standard input (default: that of the cluster's scheduled backups)",
  ).argParser((text) => (text === '-' ? text : file(text)));
}

function withRepository(command: Command, help: string): Command {
  return command
    .addOption(serverOption('backup-repository', { help }))
    .addOption(serverOption('backup-credentials-file'));
}
