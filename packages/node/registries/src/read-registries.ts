import {
  type Bytes,
  fromBase64,
  fromUtf8,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  parseImageReference,
} from '@trireme/base';
import type { ImageAuth } from '@trireme/ports';
import { readConfigurationText } from '@trireme/schema/yaml';
import {
  defaultScheme,
  type Endpoint,
  type HostSettings,
  type Mirrors,
  type Registries,
  registryName,
  serverOf,
} from './registries.ts';

export interface ReadRegistries {
  readonly registries: Registries;
  /** One for each key that has no effect. */
  readonly warnings: readonly string[];
}

/** Reads the text of a `registries.yaml`. Throws with the place and the cause; the message can quote the text. */
export function readRegistries(content: Bytes | string): ReadRegistries {
  return readConfigurationText(content, ({ value, duplicates }) => {
    const warnings = duplicates.map((path) => `${path} is given twice, and only the last one counts`);
    const top = fields(value, '', ['mirrors', 'configs'], warnings);
    const hosts = byHost(top.configs, 'configs', warnings, (entry, path, host) =>
      readHost(entry, path, host, warnings),
    );
    const mirrors = byHost(top.mirrors, 'mirrors', warnings, (entry, path) =>
      readMirrors(entry, path, hosts, warnings),
    );
    return { registries: { mirrors, hosts }, warnings };
  });
}

type Value = JsonValue | undefined;

function mapAt(value: Value, path: string): JsonObject {
  if (value === undefined || value === null) return {};
  if (isJsonObject(value)) return value;
  throw new Error(`${path || 'the file'} must be a map of keys and values`);
}

function fields(value: Value, path: string, known: readonly string[], warnings: string[]): JsonObject {
  const map = mapAt(value, path);
  for (const key of Object.keys(map).filter((each) => !known.includes(each))) {
    // YAML reads `{token:text}` as one key.
    const name = key.replace(/([:=\s]).+/s, '$1***');
    warnings.push(`${path && `${path}.`}${name} is unknown and has no effect. Known here: ${known.join(', ')}`);
  }
  return map;
}

function textAt(value: Value, path: string): string | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  if (typeof value === 'string') return value;
  throw new Error(`${path} must be a text: put it in quotes`);
}

function switchAt(value: Value, path: string): boolean | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === 'boolean') return value;
  throw new Error(`${path} must be true or false`);
}

function isHost(text: string): boolean {
  const port = Number(/:(\d+)$/.exec(text)?.[1] ?? 1);
  const withPort = /:\d+$/.test(text) ? text : `${text}:1`;
  return port >= 1 && port <= 65_535 && parseImageReference(`${withPort}/a`)?.registry === withPort;
}

function byHost<T>(
  value: Value,
  path: string,
  warnings: string[],
  read: (entry: Value, path: string, host: string) => T,
): Map<string, T> {
  const entries = new Map<string, { readonly place: string; readonly entry: JsonObject }>();
  for (const [key, given] of Object.entries(mapAt(value, path))) {
    // Docker's own configuration has the path of the API after the host.
    const host = registryName(key.replace(/^https?:\/\//, '').replace(/(\/v[12])?\/?$/, ''));
    const place = `${path}."${key}"`;
    const entry = mapAt(given, place);
    if (host === '*' || isHost(host)) {
      const first = entries.get(host);
      if (first) warnings.push(`${place} is a second entry for ${host}. Where both have a key, ${first.place} counts`);
      entries.set(host, { place: first?.place ?? place, entry: { ...entry, ...first?.entry } });
    } else if (isHost(host.replace(/^\*\.|\/.*/g, '')) && entry.fallback !== false)
      warnings.push(`${place} has no effect, because containerd knows neither paths nor patterns. Name each host`);
    else throw new Error(`${path}: "${key}" is not a host such as registry.example:5000, or "*"`);
  }
  return new Map([...entries].map(([host, { place, entry }]) => [host, read(entry, place, host)]));
}

function readHost(value: Value, path: string, host: string, warnings: string[]): HostSettings {
  const entry = fields(value, path, ['auth', 'tls'], warnings);
  const tls = fields(entry.tls, `${path}.tls`, ['ca_file', 'cert_file', 'key_file', 'insecure_skip_verify'], warnings);
  const [caFile, certFile, keyFile] = ['ca_file', 'cert_file', 'key_file'].map((key) =>
    textAt(tls[key], `${path}.tls.${key}`),
  );
  if (!certFile !== !keyFile) throw new Error(`${path}.tls needs both cert_file and key_file, or neither`);
  const settings = {
    caFile,
    client: certFile && keyFile ? { certFile, keyFile } : undefined,
    skipsVerification: switchAt(tls.insecure_skip_verify, `${path}.tls.insecure_skip_verify`),
  };
  if (host !== '*') return { ...settings, ...readAuth(entry.auth, `${path}.auth`, warnings) };
  if (entry.auth)
    warnings.push(`${path}.auth has no effect, because any registry would get the password. Name the host`);
  return settings;
}

const authKeys = ['username', 'password', 'auth', 'identity_token', 'token'];

function readAuth(value: Value, path: string, warnings: string[]): Pick<HostSettings, 'login' | 'bearerToken'> {
  const entry = fields(value, path, authKeys, warnings);
  const [username, password, encoded, identityToken, bearerToken] = authKeys.map((key) =>
    textAt(entry[key], `${path}.${key}`),
  );
  if (!username !== !password) throw new Error(`${path} needs both username and password, or neither`);
  const given = ['token', 'username', 'identity_token', 'auth'].filter((key) => entry[key]);
  for (const key of given.slice(1)) warnings.push(`${path}.${key} has no effect beside ${given[0]}`);
  if (bearerToken && !/^[!-~]+$/.test(bearerToken))
    throw new Error(`${path}.token must be one word of ASCII characters`);
  if (bearerToken) return { bearerToken };
  if (username && password) return { login: { username, password } };
  if (identityToken) return { login: { username: '', password: '', identityToken } };
  return encoded ? { login: decodeLogin(encoded, `${path}.auth`) } : {};
}

function decodeLogin(encoded: string, path: string): ImageAuth {
  const [, username, password] = /^([^:]+):(.*)$/s.exec(fromUtf8(fromBase64(encoded) ?? new Uint8Array())) ?? [];
  if (username === undefined || password === undefined) throw new Error(`${path} must be USER:PASSWORD in base64`);
  return { username, password };
}

function readMirrors(value: Value, path: string, hosts: Registries['hosts'], warnings: string[]): Mirrors {
  const entry = fields(value, path, ['endpoint', 'rewrite', 'fallback'], warnings);
  const fallback = switchAt(entry.fallback, `${path}.fallback`) ?? true;
  const listed = [entry.endpoint ?? []].flat().map((each) => readEndpoint(each, `${path}.endpoint`, hosts));
  const prefix = prefixOf(mapAt(entry.rewrite, `${path}.rewrite`));
  if (prefix === undefined) {
    // Without the rule, the mirror could answer with another image.
    warnings.push(`${path} has no effect, because its rewrite is not of the only supported form, "(.*)": "PREFIX/$1"`);
  }
  const endpoints = prefix === undefined ? [] : listed.map((each) => ({ ...each, path: `${each.path}${prefix}` }));
  if (!fallback && endpoints.length === 0)
    throw new Error(`${path} has fallback: false, and no endpoint that can be used`);
  return { endpoints, fallback };
}

/** containerd cannot rewrite names, but it can put a path before all of them. Undefined for any other rule. */
function prefixOf(rewrite: JsonObject): string | undefined {
  const [[pattern, replacement] = [], ...others] = Object.entries(rewrite);
  if (pattern === undefined) return '';
  if (others.length > 0 || !/^\^?\(\.[*+]\)\$?$/.test(pattern) || typeof replacement !== 'string') return undefined;
  const prefix = /^([a-z0-9][a-z0-9._/-]*)\/\$(?:1|\{1\})$/.exec(replacement)?.[1];
  return prefix && `/${prefix}`;
}

function readEndpoint(value: Value, path: string, hosts: Registries['hosts']): Endpoint {
  const text = textAt(value, path) ?? '';
  if (text.includes('@')) throw new Error(`${path} must not have a user or a password: put them into configs`);
  const [, scheme, host = '', rest = ''] = /^(?:(https?):\/\/)?([^/]+)((?:\/[\w.~%-]+)*)\/?$/.exec(text) ?? [];
  if (!isHost(host)) throw new Error(`${path}: "${text}" is not an address such as https://registry.example:5000`);
  const name = registryName(host);
  return {
    scheme: scheme === 'http' || scheme === 'https' ? scheme : defaultScheme(host, hosts.get(name)),
    host: serverOf(name),
    path: rest || '/v2',
  };
}
