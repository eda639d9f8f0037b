import { decodeText, fromBase64, fromUtf8, isJsonObject, parseImageReference } from '@trireme/base';
import { compilePattern } from '@trireme/patterns';
import type { ImageAuth } from '@trireme/ports';
import type { Secret } from '@trireme/schema/types/core/v1';

export interface PullCredential {
  readonly auth: ImageAuth;
  readonly secretUid: string;
}

/** For all patterns of a pod together. They are compiled on the thread that serves all pods of the node. */
const maxGlobCharacters = 10_000;

/** The credentials for an image in these pull secrets, most specific first. Ignores invalid secrets. */
export function credentialsFor(image: string, secrets: readonly Secret[]): readonly PullCredential[] {
  const reference = parseImageReference(image);
  if (!reference) return [];
  const wanted = `${reference.registry}/${reference.repository}`;
  const found: (PullCredential & { readonly key: string })[] = [];
  let room = maxGlobCharacters;
  for (const secret of secrets) {
    for (const [key, entry] of Object.entries(entriesOf(secret))) {
      if (/[*?[]/.test(key)) {
        if (key.length > room) continue;
        room -= key.length;
      }
      const auth = authOf(entry);
      const name = registryKey(key);
      if (auth && matches(name, wanted)) found.push({ key: name, auth, secretUid: secret.metadata.uid ?? '' });
    }
  }
  return found.sort((a, b) => b.key.length - a.key.length).map(({ auth, secretUid }) => ({ auth, secretUid }));
}

function entriesOf(secret: Secret): Readonly<Record<string, unknown>> {
  const current = secret.data?.['.dockerconfigjson'];
  const legacy = secret.data?.['.dockercfg'];
  try {
    const parsed: unknown = JSON.parse(decodeText(fromBase64(current ?? legacy ?? '') ?? new Uint8Array(0)));
    const entries = current !== undefined && isJsonObject(parsed) ? parsed.auths : parsed;
    return isJsonObject(entries) ? entries : {};
  } catch {
    return {};
  }
}

function authOf(entry: unknown): ImageAuth | undefined {
  if (!isJsonObject(entry)) return undefined;
  const { username, password, auth } = entry;
  if (typeof username === 'string' && typeof password === 'string') return { username, password };
  if (typeof auth !== 'string') return undefined;
  const text = fromUtf8(fromBase64(auth) ?? new Uint8Array(0));
  const colon = text.indexOf(':');
  return colon < 0 ? undefined : { username: text.slice(0, colon), password: text.slice(colon + 1) };
}

/** Older clients write the default registry as 'https://index.docker.io/v1/'. */
function registryKey(key: string): string {
  const bare = key.replace(/^https?:\/\//, '').replace(/\/(v1|v2)?\/?$/, '');
  return bare.replace(/^(index\.docker\.io|registry-1\.docker\.io)/, 'docker.io');
}

/**
 * Each part of a host can be a pattern, as in 'app*.example.com', which never matches a dot. A path also matches all paths
 * below.
 * https://kubernetes.io/docs/concepts/containers/images/#config-json
 */
function matches(key: string, wanted: string): boolean {
  const [keyHost = '', ...keyPath] = key.split('/');
  const [host = '', ...path] = wanted.split('/');
  const globs = keyHost.split('.');
  const parts = host.split('.');
  if (globs.length !== parts.length) return false;
  const hostMatches = globs.every((glob, i) => matchesGlob(glob, parts[i] ?? ''));
  return hostMatches && keyPath.every((segment, i) => segment === path[i]);
}

/** Matches '*', '?' and character sets such as [a-c] and [^x]. */
function matchesGlob(glob: string, text: string): boolean {
  if (!/[*?[]/.test(glob)) return glob === text;
  const pattern = glob.replace(/\[(\^?)([^\]]+)\]|[*?]|[^\w-]/g, (found, negated: string, set: string) => {
    if (found === '*') return '.*';
    if (found === '?') return '.';
    return set === undefined ? `\\${found}` : `[${negated}${set.replace(/[\\^[]/g, '\\$&')}]`;
  });
  const compiled = compilePattern(pattern, 'route');
  // An invalid set such as [z-a] matches nothing.
  return 'matchesWhole' in compiled && compiled.matchesWhole(text);
}
