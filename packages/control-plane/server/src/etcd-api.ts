import { httpsUrl, parseAddress } from '@trireme/adapter-system';
import { createEtcdServer, type RpcServer } from '@trireme/etcd-api';
import { etcdServices } from '@trireme/etcd-server';
import { subjects } from '@trireme/member';
import { apiSigning, renewedCertificate } from '@trireme/membership/host';
import type { World } from '@trireme/ports';
import type { Identity } from './identify.ts';
import { auditEtcdCalls } from './member/audit-etcd-calls.ts';
import type { DiskMember } from './start-disk-member.ts';

const [administrators] = subjects.administrator.organizations;

/**
 * Serves the cluster's store to etcd clients. The store does not know the users of the cluster, and a client that can read it can
 * read every Secret. So only certificates of administrators are accepted, not every certificate of the cluster's CA.
 */
export async function serveEtcdApi(
  world: World,
  options: { readonly listen: string; readonly advertise: string },
  { record, certificates }: Identity,
  { store, storeMetrics, api }: DiskMember,
): Promise<Pick<RpcServer, 'close'> & { readonly clientUrls: readonly string[] }> {
  const { host, port } = parseAddress(options.listen);
  const reached = host === '0.0.0.0' ? options.advertise : host;
  const isIp = /^[\d.]+$|:/.test(reached);
  const tls = await renewedCertificate(certificates, 'etcd', apiSigning, {
    subject: { commonName: `${record.name} etcd` },
    usages: ['server'],
    names: {
      dns: ['localhost', ...(isIp ? [] : [reached])],
      ips: [...new Set(['127.0.0.1', ...(isIp ? [reached] : [])])],
    },
  });
  const server = await createEtcdServer({
    ...etcdServices(store, world.time, storeMetrics),
    listen: [{ host, port }],
    tls,
    authorize: (caller) => caller?.certificate?.organizations.includes(administrators) ?? false,
    wrap: (method) => auditEtcdCalls(api.recordRequest, method),
    logger: world.logger,
  });
  return { clientUrls: [httpsUrl({ host: reached, port })], close: () => server.close() };
}
