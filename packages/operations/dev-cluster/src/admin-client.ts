import { readFileSync } from 'node:fs';
import { createHttpsTransport } from '@trireme/adapter-http';
import type { HttpTransport } from '@trireme/ports';
import type { Home } from './home.ts';

/**
 * An administrator's connection to a port of a cluster on this machine. It uses the certificate files that `up` keeps, not the
 * kubeconfig, which the user may change.
 */
export function adminTransport({ etcdClient }: Home, port: number, connectTimeoutMs = 1000): HttpTransport {
  const read = (file: string): string => readFileSync(file, 'utf8');
  // Read for each request, because the keeper outlives these certificates.
  const tls = () => ({ ca: read(etcdClient.ca), cert: read(etcdClient.cert), key: read(etcdClient.key) });
  return createHttpsTransport({ endpoints: [`https://127.0.0.1:${port}`], tls, connectTimeoutMs });
}
