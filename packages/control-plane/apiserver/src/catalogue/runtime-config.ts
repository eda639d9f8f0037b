import { CodedError, setOwn } from '@trireme/base';
import { type Kind, unstableKinds } from '@trireme/kinds';
import { apiVersionOf } from '@trireme/schema';

/**
 * Which versions of the built-in API a server has, as in kube-apiserver's `--runtime-config`. Keys are 'api/all', 'api/ga',
 * 'api/beta', 'api/alpha', '<group>/<version>' or '<group>/<version>/<resource>'. Later forms in this list win.
 */
export type RuntimeConfig = Readonly<Record<string, boolean>>;

const stable = /^v\d+$/;
const general: ReadonlyMap<string, RegExp> = new Map([
  ['api/all', /^/],
  ['api/ga', stable],
  ['api/beta', /beta/],
  ['api/alpha', /alpha/],
]);

/** Reads 'api/beta=true,apps/v1=false'. Refuses versions that a server with these kinds cannot have. */
export function parseRuntimeConfig(text: string, kinds: readonly Kind[]): RuntimeConfig {
  const versions = new Set([...kinds, ...unstableKinds(kinds)].map(({ ref }) => apiVersionOf(ref)));
  const config: Record<string, boolean> = {};
  for (const pair of text.split(',').filter((each) => each.trim() !== '')) {
    const [key = '', value = 'true'] = pair.trim().split('=');
    const version = versions.has(key) ? key : key.split('/').slice(0, 2).join('/');
    if (!general.has(key) && !versions.has(version)) {
      throw refused(`this server has no API version ${version}. It has ${[...versions].sort().join(', ')}`);
    }
    if (value !== 'true' && value !== 'false') throw refused(`the value of ${key} is ${value}, not true or false`);
    setOwn(config, key, value === 'true');
  }
  if (config['api/all'] === false && Object.keys(config).length === 1) {
    throw refused('api/all=false alone leaves nothing to serve');
  }
  return config;
}

function refused(why: string): Error {
  return new CodedError('invalid-runtime-config', `read --runtime-config: ${why}`);
}

/** The kinds that a server with this configuration has. By default they are the stable versions. */
export function configuredKinds(kinds: readonly Kind[], config: RuntimeConfig = {}): readonly Kind[] {
  if (Object.keys(config).length === 0) return kinds;
  const all = [...kinds, ...unstableKinds(kinds)];
  const isChosen = ({ ref }: Kind, byDefault = stable.test(ref.version)): boolean => {
    const version = apiVersionOf(ref);
    const keys = [...general].flatMap(([key, form]) => (form.test(ref.version) ? [key] : []));
    const deciding = [...keys, version, `${version}/${ref.resource}`];
    return deciding.reduce((isServed, key) => config[key] ?? isServed, byDefault);
  };
  // The built-in components read the stored version, so a view turns it on.
  const stored = new Set(all.flatMap((kind) => (isChosen(kind) && kind.storedAs ? [kind.storedAs.ref] : [])));
  return all.filter((kind) => isChosen(kind, stable.test(kind.ref.version) || stored.has(kind.ref)));
}
