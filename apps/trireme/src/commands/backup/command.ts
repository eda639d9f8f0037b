import { defaultConfigFile } from '@trireme/adapter-installation';
import type { ClaimName } from '@trireme/backup';
import { backupJobCommand } from '@trireme/server';
import { type Command, Option } from 'commander';
import { parsers } from '../config/parsers.ts';
import { serverOption } from '../config/setting-option.ts';
import { claimName, examples, file, newFile, nonEmpty, withCluster, withLocalCluster } from '../options/index.ts';
import type { BackupCommandOptions as Options } from './command-options.ts';

const load = () => import('./run-backup.ts');
const loadRepository = () => import('./run-repository.ts');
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
  withCluster(subcommand('passphrase', 'print the passphrase of scheduled backups, to keep it elsewhere', ''), 'reads')
    .option('--all', 'also print the former ones, the newest first')
    .action(async (options: Options) => (await load()).printPassphrase(options));
  withCluster(
    subcommand('check', 'restore the latest backup into a throw-away store, and read some copies of claims', ''),
    'reads',
  ).action(async (options: Options) => (await loadRepository()).check(options));
  withCluster(
    subcommand('rotate-key', "replace the passphrase and the repository's password, and print the new passphrase", ''),
    'changes',
  )
    .addOption(passphraseFile('a file with the new passphrase; - for standard input (default: a generated one)'))
    .action(async (options: Options) => (await loadRepository()).rotateKey(options));
  registerRepository(backup);
  withCluster(subcommand('save-claim', "copy a claim's data to the repository now", 'default/data-db-0'), 'changes')
    .argument('<namespace/name>', 'a claim of the class standard or replicated', claimName)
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
    .argument('<namespace/name>', 'a claim of the class standard or replicated', claimName)
    .option(
      '--snapshot <id>',
      'an id of ./trireme backup list (default: the newest whole copy; asks if in doubt)',
      nonEmpty,
    )
    .option('--node <name>', 'the node for the data (default: that of the volume, or any if it is gone)', nonEmpty)
    .action(async (claim: ClaimName, options: Options) => (await load()).restoreOneClaim(claim, options));
  backup
    .command(backupJobCommand, { hidden: true })
    .description('do the backup or rehearsal that standard input describes')
    .action(async () => (await load()).runJob());
}

function registerRepository(backup: Command): void {
  const repository = backup.command('repository').description("show or change the cluster's repository");
  const subcommand = (name: string, description: string, lines: readonly string[] = ['']): Command =>
    repository
      .command(name, { isDefault: name === 'show' })
      .description(description)
      .addHelpText('after', examples(...lines.map((line) => `backup repository ${name} ${line}`.trim())));
  withCluster(subcommand('show', 'print its URL and its id'), 'reads')
    .addOption(new Option('-o, --output <format>', 'how to print it').choices(['table', 'json']).default('table'))
    .action(async (options: Options) => (await loadRepository()).show(options));
  withCluster(
    subcommand('set', 'make all servers and nodes use this repository, and create it if the URL is new', [
      'sftp:backup@nas:/cluster',
      's3:https://s3.example.com/backups/shop --backup-credentials-file s3.env',
    ]),
    'changes',
  )
    .argument('<url>', 'a restic repository', parsers.repository)
    .addOption(serverOption('backup-credentials-file'))
    .addOption(
      passphraseFile("a file with the repository's passphrase, if that is not the cluster's: the cluster takes it"),
    )
    .option('--create', 'create an empty repository also at a URL that has lost its repository')
    .action(async (url: string, options: Options) => (await loadRepository()).set(url, options));
  withCluster(subcommand('remove', 'stop using the repository; its copies stay'), 'changes').action(
    async (options: Options) => (await loadRepository()).remove(options),
  );
  withCluster(subcommand('resume', 'let a restored cluster write to the repository'), 'changes').action(
    async (options: Options) => (await loadRepository()).resume(options),
  );
}

function passphraseFile(
  help = "a file with the passphrase; - for standard input (default: that of the cluster's scheduled backups)",
): Option {
  return new Option('--passphrase-file <file|->', help).argParser((text) => (text === '-' ? text : file(text)));
}

function withRepository(command: Command, help: string): Command {
  return command
    .addOption(serverOption('backup-repository', { help }))
    .addOption(serverOption('backup-credentials-file'));
}
