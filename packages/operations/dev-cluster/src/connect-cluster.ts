import { pluginCredentials, readContext } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { CodedError } from '@trireme/base';
import type { HttpTransport } from '@trireme/ports';
import { type ClusterChoice, findCluster, findLocalCluster, meansLocalCluster } from './find-cluster.ts';

/** Chosen members can be down, and the next one is tried after this time. */
export const memberConnectTimeoutMs = 1000;

export interface ClusterConnection {
  /** The caller closes it. */
  readonly transport: HttpTransport;
  /** The namespace of the context. */
  readonly namespace: string;
  /** The name of the context. */
  readonly context: string;
}

/**
 * Connects to the cluster that `findCluster` finds. On a machine with a cluster, `context` alone is a context of its administrator's
 * kubeconfig.
 */
export function connectCluster(choice: ClusterChoice): ClusterConnection {
  if (choice.kubeconfig !== undefined) return connectContext(choice.kubeconfig, choice.context);
  const cluster = meansLocalCluster(choice) ? findLocalCluster(choice) : findCluster(choice);
  const file = cluster.by === 'kubeconfig' ? cluster.kubeconfig : cluster.adminKubeconfig;
  return connectContext(file, choice.context ?? cluster.clusterName);
}

/** `endpoints` replace the server of the context. */
export function connectContext(
  file: string,
  name: string | undefined,
  endpoints?: readonly string[],
  connectTimeoutMs = memberConnectTimeoutMs,
): ClusterConnection {
  const context = readContext(file, name);
  const { url, tls, authorization, namespace = 'default', cluster, user } = context;
  const { origin, pathname, protocol } = new URL(url);
  const unsupported =
    protocol === 'https:' ? ['proxy-url', 'auth-provider', 'as'].find((field) => cluster[field] || user[field]) : url;
  if (unsupported) {
    throw new CodedError(
      'bad-kubeconfig',
      `read ${file}: "${unsupported}" is not supported. Use a context that connects directly over HTTPS, with a certificate, a token or an exec plugin`,
    );
  }
  const credentials = pluginCredentials(file, context);
  // A login can take minutes, so it must not count against the time limit of a request.
  credentials();
  const https = createHttpsTransport({
    endpoints: endpoints ?? [origin],
    ...(endpoints && { connectTimeoutMs }),
    token: () => credentials().token,
    tls() {
      const { clientCertificateData: cert = tls.cert, clientKeyData: key = tls.key } = credentials();
      return { ...tls, cert, key };
    },
  });
  // Gateways serve several clusters, each below a path.
  const prefix = pathname.replace(/\/$/, '');
  const request: HttpTransport['request'] = (sent) =>
    https.request({
      ...sent,
      path: `${prefix}${sent.path}`,
      headers: { ...sent.headers, ...(authorization && { authorization }) },
    });
  return { transport: { ...https, request }, namespace, context: context.name };
}
