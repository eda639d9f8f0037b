import { CodedError } from '@trireme/base';
import { keyOf, sectionOptions } from '@trireme/settings';
import type { ServerOptions } from '../server-options.ts';

export const etcdBackupRemedy =
  'Back up with etcdctl snapshot save, and keep a copy of pki/cluster-secrets.json of a server';

/** Throws for a flag that would have no effect. With an etcd, it turns scheduled backups off. */
export function checkStoreOptions(options: ServerOptions): ServerOptions {
  const refuse = (name: string | undefined, why: string): void => {
    if (name) throw new CodedError('bad-flag', `use --${keyOf(name)}: ${why}`);
  };
  const given = (names: readonly (keyof ServerOptions)[]) => names.find((name) => options[name]);
  const givenIn = (section: 'etcd' | 'backup') =>
    Object.entries(sectionOptions(section, options)).find(([, value]) => value)?.[0];
  const { etcdServers, etcdCertfile, etcdKeyfile } = options;
  if (!etcdServers) {
    refuse(givenIn('etcd'), 'it needs --etcd-servers');
    return options;
  }
  refuse(givenIn('backup'), `with --etcd-servers the data is in etcd. ${etcdBackupRemedy}`);
  refuse(given(['etcdListen']), 'with --etcd-servers this server has no store to serve. Connect to etcd itself');
  if (!etcdCertfile !== !etcdKeyfile)
    refuse(given(['etcdCertfile', 'etcdKeyfile']), 'give both --etcd-certfile and --etcd-keyfile');
  if (etcdServers.some((url) => url.startsWith('http:')))
    refuse(given(['etcdCafile', 'etcdCertfile']), 'an address in --etcd-servers has no TLS. Begin each with https://');
  return { ...options, backupInterval: 0 };
}
