import { fromBase64, fromUtf8 } from '@trireme/base';
import type { ConnectRemoteServer, HttpTransport, RemoteServer } from '@trireme/ports';
import { type RoutingDeps, routeToService, type ServicePort } from './service-route.ts';

/** The address and certificates of a server, in the words of the API: see WebhookClientConfig and APIServiceSpec. */
export interface RemoteServerConfig {
  /** 'https://hooks.example.com:8443/validate'. Either this or `service` is set. */
  readonly url?: string | undefined;
  readonly service?: ServicePort | undefined;
  /** PEM certificates in base64. Default: the CAs of the system. */
  readonly caBundle?: string | undefined;
  /** True: do not verify the server. */
  readonly insecure?: boolean | undefined;
  /** In PEM. */
  readonly clientCertificate?: { readonly cert: string; readonly key: string } | undefined;
}

/** Connects to webhooks and aggregated API servers. */
export interface RemoteServers {
  /** Equal configurations share connections, so a caller can ask for each request. The path of the configuration is ignored. */
  connect(config: RemoteServerConfig): HttpTransport;
}

export interface RemoteServersDeps extends RoutingDeps {
  /** Absent: every request fails. */
  readonly connectRemote?: ConnectRemoteServer | undefined;
}

/** More servers than a cluster has. The bound matters only if configurations change all the time. */
const mostKept = 256;

export function createRemoteServers(deps: RemoteServersDeps): RemoteServers {
  const kept = new Map<string, HttpTransport>();
  const open = (config: RemoteServerConfig): HttpTransport => {
    const { service } = config;
    if (!deps.connectRemote)
      return { request: () => Promise.reject(new Error('this server cannot connect to others')) };
    return deps.connectRemote({
      ...remoteServerOf(config),
      ...(service && { route: () => routeToService(deps, service) }),
    });
  };
  return {
    connect(config) {
      const { service, caBundle, insecure, clientCertificate } = config;
      // A URL, or a Service with a dot in its name, can have the origin of another Service.
      const key = JSON.stringify([originOf(config), service?.name, caBundle, insecure, clientCertificate]);
      const found = kept.get(key);
      kept.delete(key);
      const transport = found ?? open(config);
      kept.set(key, transport);
      const [oldest] = kept.entries();
      if (kept.size > mostKept && oldest) {
        kept.delete(oldest[0]);
        void oldest[1].close?.();
      }
      return transport;
    },
  };
}

export function remoteServerOf(config: RemoteServerConfig): Omit<RemoteServer, 'route'> {
  const { caBundle, insecure, clientCertificate } = config;
  const ca = caBundle ? fromUtf8(fromBase64(caBundle) ?? new Uint8Array(0)) : undefined;
  return { origin: originOf(config), tls: { ca, insecure, ...clientCertificate } };
}

/** 'https://name.namespace.svc:443' for a Service, as upstream and in its error messages. */
export function originOf({ url, service }: RemoteServerConfig): string {
  if (service) return `https://${service.name}.${service.namespace}.svc:${service.port ?? 443}`;
  const { protocol, host } = new URL(url ?? '');
  return `${protocol}//${host}`;
}
