import { type Endpoint, pullOrder, type Registries, registryName } from './registries.ts';

/** The first line of each generated file. Files without it are the administrator's. */
export const generatedMark = '# Generated from the settings of the cluster. Delete this line to keep your own changes.';

/**
 * The text of containerd's `hosts.toml` for each registry, by the name of its directory. `pathOf` gives the path on the node for a
 * certificate or a key. Passwords are not in these files: containerd cannot use them there for registries with token servers.
 */
export function hostsFiles(registries: Registries, pathOf: (file: string) => string): ReadonlyMap<string, string> {
  const settings = ({ scheme, host, path }: Endpoint): readonly string[] => {
    const { caFile, client, skipsVerification, bearerToken } =
      registries.hosts.get(registryName(host)) ?? registries.hosts.get('*') ?? {};
    const tls = {
      ca: caFile && pathOf(caFile),
      client: client && [[pathOf(client.certFile), pathOf(client.keyFile)]],
      skip_verify: skipsVerification,
    };
    return [
      ...assignments({
        capabilities: ['pull', 'resolve'],
        override_path: path !== '/v2',
        ...(scheme === 'https' && tls),
      }),
      ...assignments({ 'header.Authorization': bearerToken && `Bearer ${bearerToken}` }),
    ];
  };
  const fileOf = (registry: string): string => {
    const endpoints = pullOrder(registries, registry);
    const [last, ...mirrors] = [...endpoints.slice(-1), ...endpoints.slice(0, -1)] as [Endpoint, ...Endpoint[]];
    const lines = [
      generatedMark,
      ...assignments({ server: last.host !== '*' && urlOf(last) }),
      ...settings(last),
      // containerd 1.6 ignores a file without this table.
      '\n[host]',
      ...[...new Map(mirrors.map((each) => [urlOf(each), each]))].flatMap(([url, each]) => [
        `\n[host.${JSON.stringify(url)}]`,
        ...settings(each),
      ]),
    ];
    return `${lines.join('\n')}\n`;
  };
  const names = [...registries.mirrors.keys(), ...registries.hosts.keys()];
  return new Map(names.map((name) => [name === '*' ? '_default' : name, fileOf(name)]));
}

function urlOf({ scheme, host, path }: Endpoint): string {
  return `${scheme}://${host}${path}`;
}

/** Texts and lists are the same in JSON and TOML. Leaves out values that are false or absent. */
function assignments(values: Readonly<Record<string, unknown>>): readonly string[] {
  return Object.entries(values).flatMap(([key, value]) => (value ? [`${key} = ${JSON.stringify(value)}`] : []));
}
