import { defaultEndpoint, type RestoreOptions, type SaveOptions, type StatusOptions } from '@trireme/backup';
import { type Command, InvalidArgumentError, Option } from 'commander';
import {
  type ClusterOptions,
  clusterName,
  directory,
  examples,
  file,
  newFile,
  withTarget,
} from '../../options/index.ts';

/** `store snapshot`: backups of a store, in etcd's format. */
export function registerSnapshot(store: Command): void {
  const snapshot = store.command('snapshot').description("save, check and restore backups in etcd's format");
  registerSave(snapshot);
  registerStatus(snapshot);
  registerRestore(snapshot);
}

export function clusterOption(description: string): Option {
  return new Option('--cluster <name>', description).argParser(clusterName);
}

export function bumpOption(): Option {
  return new Option(
    '--bump-revision <n>',
    'raise the revision by exactly this number; 0 keeps revision and history, as etcd does (default: above all revisions that clients have seen)',
  ).argParser(wholeNumber);
}

function registerSave(snapshot: Command): void {
  withTarget(snapshot.command('save'), () => ({ as: 'machine', effect: 'saves' }))
    .description('save a consistent copy of a running store, from any member')
    .argument('<file>', 'the file to write; it appears only when it is complete', newFile)
    .addOption(
      new Option(
        '--endpoints <urls>',
        'members of the store, separated by commas; the first one that answers is copied',
      )
        .env('ETCDCTL_ENDPOINTS')
        .default(defaultEndpoint),
    )
    .addOption(new Option('--cacert <file>', 'the CA that signed their certificates').env('ETCDCTL_CACERT'))
    .addOption(new Option('--cert <file>', 'the client certificate').env('ETCDCTL_CERT'))
    .addOption(new Option('--key <file>', 'the key of the client certificate').env('ETCDCTL_KEY'))
    .addOption(
      new Option('--user <name[:password]>', 'a user with the role root, if the store has users').env('ETCDCTL_USER'),
    )
    .addOption(new Option('--password <password>', 'the password, if --user has only the name').env('ETCDCTL_PASSWORD'))
    .addOption(clusterOption('a cluster with a member on this machine, instead of endpoints and certificates'))
    .option('--data-dir <path>', 'the data directory of a running server, instead of --cluster', directory)
    .addHelpText(
      'after',
      examples(
        'store snapshot save backup.db --cluster trireme',
        'store snapshot save backup.db --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert me.crt --key me.key',
        'store snapshot save backup.db --user root    # with the password in ETCDCTL_PASSWORD',
      ),
    )
    .action(async (path: string, options: SaveOptions & ClusterOptions) => {
      const { saveSnapshot } = await import('./run-save.ts');
      await saveSnapshot(path, options);
    });
}

function registerStatus(snapshot: Command): void {
  snapshot
    .command('status')
    .description('check a whole snapshot file and print a summary')
    .argument('<file>', 'a file written by `save` or etcdctl', file)
    .addOption(new Option('-o, --output <format>', 'the output format').choices(['table', 'json']).default('table'))
    .addOption(new Option('-w, --write-out <format>').choices(['table', 'json', 'simple']).hideHelp())
    .option('--skip-hash-check', "accept a file without a checksum, such as a copy of etcd's database file")
    .addHelpText('after', examples('store snapshot status backup.db', 'store snapshot status backup.db -o json'))
    .action(async (path: string, options: StatusOptions) => {
      const { printStatus } = await import('./run-status.ts');
      await printStatus(path, options);
    });
}

function registerRestore(snapshot: Command): void {
  withTarget(snapshot.command('restore'), () => ({ as: 'machine', effect: 'changes' }))
    .description(
      'create the data of a new cluster from a snapshot, for a server, a cluster of ./trireme up, or a store',
    )
    .argument('<file>', 'a file written by `save` or etcdctl', file)
    .option(
      '--data-dir <path>',
      'the data directory of a server, or an empty one (default: NAME.etcd; with --cluster-secrets, that of ./trireme server)',
    )
    .option('--name <name>', 'the name of this member', 'default')
    .option('--initial-cluster <list>', 'all members of the new cluster: NAME=URL,NAME=URL (default: only this member)')
    .option('--initial-cluster-token <text>', 'distinguishes clusters with the same members', 'etcd-cluster')
    .option(
      '--initial-advertise-peer-urls <urls>',
      'the URLs at which other members reach this one',
      'http://localhost:2380',
    )
    .addOption(clusterOption('a stopped cluster on this machine: restore its members here'))
    .option(
      '--cluster-secrets <file>',
      'the cluster-secrets.json of the cluster that saved the snapshot: for a server on an empty disk, or if --cluster is another one or has new keys',
      file,
    )
    .addOption(
      new Option(
        '--at <revision or time>',
        'restore the state at a revision, or at a time like 2026-01-31T15:00:00Z',
      ).argParser(pointInTime),
    )
    .addOption(bumpOption())
    .option(
      '--mark-compacted',
      'compact all revisions before the raised one, so that clients restart their watches; every raise does',
    )
    .option('--skip-hash-check', "accept a file without a checksum, such as a copy of etcd's database file")
    .option('--without-users', 'leave out users and roles: every client can then read and write all keys')
    .addHelpText(
      'after',
      examples(
        'store snapshot restore backup.db --data-dir /var/lib/store',
        'store snapshot restore backup.db --cluster-secrets cluster-secrets.json    # for ./trireme server',
        'store snapshot restore backup.db --cluster trireme --at 2026-01-31T15:00:00Z',
      ),
    )
    .action(async (path: string, options: RestoreOptions & ClusterOptions) => {
      const { runRestore } = await import('./run-restore.ts');
      await runRestore(path, options);
    });
}

/** RFC 3339 with optional seconds. The time zone is required, because a local time is ambiguous. */
const timePattern = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;

/** Digits are a revision, everything else is a time. */
export function pointInTime(text: string): { readonly revision: number } | { readonly unixMs: number } {
  if (/^\d+$/.test(text)) return { revision: wholeNumber(text) };
  const unixMs = timePattern.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(unixMs)) throw new InvalidArgumentError('Give a revision, or a time like 2026-01-31T15:00:00Z.');
  return { unixMs };
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError('Give a whole number.');
}
