import type { World } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { readMemberRecord } from '@trireme/membership/node';
import { inspectDirectory } from '../member/data-directory.ts';
import type { ServerOptions } from '../server-options.ts';
import { connectEtcd } from './etcd-store.ts';
import { raftStore } from './raft-store.ts';
import type { ServerStore } from './server-store.ts';

/** Throws if the data directory is of the other kind. Changes nothing. */
export async function chooseStore(world: World, options: ServerOptions): Promise<ServerStore> {
  const { dataDir, etcdServers } = options;
  const record = readMemberRecord(dataDir);
  const refuse = (why: string): never => {
    throw new CodedError('wrong-store', `start the member in ${dataDir}: ${why}, or use another --data-dir`);
  };
  if (!etcdServers)
    return record?.usesEtcd
      ? refuse('its data is in an etcd. Give --etcd-servers as before')
      : raftStore(world, options);
  if (!record?.usesEtcd && (record || (await inspectDirectory(dataDir)).hasLog))
    refuse("it holds a member of Trireme's own store. Leave out --etcd-servers");
  return connectEtcd(world, { ...options, etcdServers }, record !== undefined);
}
