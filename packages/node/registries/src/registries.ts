import { bareHost, parseImageReference, withoutPort } from '@trireme/base';
import type { ImageAuth } from '@trireme/ports';

/** Keys are hosts as in the names of images, with their port. '*' stands for all registries without an entry in either map. */
export interface Registries {
  readonly mirrors: ReadonlyMap<string, Mirrors>;
  readonly hosts: ReadonlyMap<string, HostSettings>;
}

export interface Mirrors {
  readonly endpoints: readonly Endpoint[];
  /** The registry itself is asked for images that the endpoints lack. */
  readonly fallback: boolean;
}

export interface Endpoint {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  /** The path that the names of repositories follow: '/v2', or '/v2/hub' for a mirror that keeps them below 'hub'. */
  readonly path: string;
}

export interface HostSettings {
  readonly login?: ImageAuth | undefined;
  readonly bearerToken?: string | undefined;
  /** Paths, as the user wrote them. */
  readonly caFile?: string | undefined;
  readonly client?: { readonly certFile: string; readonly keyFile: string } | undefined;
  readonly skipsVerification?: boolean | undefined;
}

export const noRegistries: Registries = { mirrors: new Map(), hosts: new Map() };

const dockerHub = 'registry-1.docker.io';

/** Docker Hub has three names. */
export function registryName(host: string): string {
  return host === dockerHub || host === 'index.docker.io' ? 'docker.io' : host;
}

export function serverOf(registry: string): string {
  return registry === 'docker.io' ? dockerHub : registry;
}

function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/.test(bareHost(withoutPort(host)));
}

/** Registries on loopback rarely have a certificate. */
export function defaultScheme(host: string, settings: HostSettings | undefined): Endpoint['scheme'] {
  const hasTls = settings?.caFile || settings?.client || settings?.skipsVerification || host.endsWith(':443');
  return isLoopback(host) && !hasTls ? 'http' : 'https';
}

/** The servers that a node asks for the images of a registry, in this order. The host '*' is the image's own registry. */
export function pullOrder({ mirrors, hosts }: Registries, registry: string): readonly Endpoint[] {
  const { endpoints = [], fallback = true } =
    mirrors.get(registry) ?? (hosts.has(registry) ? {} : (mirrors.get('*') ?? {}));
  const host = serverOf(registry);
  if (!fallback || endpoints.some((endpoint) => endpoint.host === host && endpoint.path === '/v2')) return endpoints;
  return [...endpoints, { scheme: defaultScheme(host, hosts.get(registry)), host, path: '/v2' }];
}

/** The credentials to try for an image. Each is bound to its server, so that a mirror never sees the password of another. */
export function pullLogins(registries: Registries, image: string): readonly ImageAuth[] {
  const registry = parseImageReference(image)?.registry;
  if (registry === undefined) return [];
  return [...new Set(pullOrder(registries, registry).map(({ host }) => host))].flatMap((host) => {
    const login = registries.hosts.get(registryName(host))?.login;
    return login ? [{ ...login, serverAddress: `https://${host}` }] : [];
  });
}

/** The paths of all certificates and keys. */
export function namedFiles({ hosts }: Registries): readonly string[] {
  const paths = [...hosts.values()].flatMap(({ caFile, client }) => [caFile, client?.certFile, client?.keyFile]);
  return [...new Set(paths.filter((path) => path !== undefined))];
}

export interface LoopbackAddress {
  /** 'localhost' or an IP address. */
  readonly host: string;
  readonly port: number;
}

/** The servers on loopback that pulls use. */
export function loopbackAddresses(registries: Registries): readonly LoopbackAddress[] {
  const names = [...registries.mirrors.keys(), ...registries.hosts.keys()];
  const found = new Map<string, LoopbackAddress>();
  for (const endpoint of names.flatMap((name) => pullOrder(registries, name)).filter(({ host }) => isLoopback(host))) {
    const port = Number(/:(\d+)$/.exec(endpoint.host)?.[1] ?? (endpoint.scheme === 'http' ? 80 : 443));
    const host = bareHost(withoutPort(endpoint.host));
    found.set(`${host} ${port}`, { host, port });
  }
  return [...found.values()];
}
