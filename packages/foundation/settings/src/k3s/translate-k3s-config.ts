import { settingsWithKey } from '../table.ts';
import { type K3sVerdict, k3sKeys, k3sLists, type Outcome } from './k3s-keys.ts';

/** The parsed YAML of a file. Numbers and booleans may also be texts. */
type K3sFile = Readonly<Record<string, unknown>>;

export interface K3sNote {
  /** The key, and the item of a list: 'disable: traefik'. */
  readonly key: string;
  readonly verdict: K3sVerdict;
  /** Has no token or password. */
  readonly text: string;
}

export interface K3sTranslation {
  /** Values for the top level of Trireme's configuration file. k3s's defaults are not added. */
  readonly values: Readonly<Record<string, string | readonly string[]>>;
  /** One for each key or item that does not stay as it is. The values are not fit for use beside a `refused` or `unknown` one. */
  readonly notes: readonly K3sNote[];
}

const ruleOf = (key: string) => k3sKeys.get(key.replace(/^(etcd-s3|datastore)-.*/, '$1'));
const isSetting = (key: string): boolean => settingsWithKey(key).length > 0;

/** True if the file has a key that only k3s knows. */
export function isK3sConfig(file: K3sFile): boolean {
  return Object.entries(file).some(([key, value]) =>
    key === 'server'
      ? typeof value === 'string' && value.startsWith('https://')
      : !isSetting(key) && (key.endsWith('+') || k3sLists.has(key) || ruleOf(key) !== undefined),
  );
}

/**
 * Translates k3s's `config.yaml`, followed by the files of `config.yaml.d` in their order. Trireme's own keys may stand among those
 * of k3s, and win over translated ones. The parsers of the settings check the values later.
 */
export function translateK3sConfig(...files: readonly K3sFile[]): K3sTranslation {
  const given = merged(files);
  const other = (key: string): string | undefined => {
    const value = given.get(key)?.join();
    return /^(false|no|off)?$/i.test(value ?? '') ? undefined : value;
  };
  const own = new Map<string, readonly string[]>();
  const outcomes = [...given].flatMap(([key, items]): readonly (readonly [string, Outcome])[] => {
    const translateItem = k3sLists.get(key);
    if (translateItem)
      return (key.endsWith('-arg') ? items : splitAtCommas(items)).map((item) => {
        const [, name = '', value = 'true'] = /^-*([^=]*)(?:=(.*))?$/s.exec(item) ?? [];
        return [`${key}: ${name}`, translateItem(name, value)];
      });
    const rule = ruleOf(key);
    const value = other(key);
    if (rule && value === undefined) return [[key, { verdict: 'needless', text: 'it is off or empty' }]];
    if (rule) return [[key, typeof rule === 'function' ? rule(value ?? '', other) : rule]];
    if (!isSetting(key)) return [[key, { verdict: 'unknown', text: 'neither k3s nor Trireme has this key' }]];
    if (items.length > 0) own.set(key, key === 'tls-san' ? splitAtCommas(items) : items);
    return [];
  });
  const values = new Map(own);
  const notes = outcomes.map(([from, outcome]): K3sNote => {
    if (outcome.verdict !== 'translated') return { key: from, ...outcome };
    const { key, value, hint } = outcome;
    if (own.has(key)) return { key: from, verdict: 'needless', text: `the file also sets ${key}` };
    values.set(key, [...new Set([...(addsUp(key) ? (values.get(key) ?? []) : []), value])]);
    const text = `${key}: ${key === 'token' ? '***' : value}${hint ? ` (${hint})` : ''}`;
    return { key: from, verdict: 'translated', text };
  });
  const entries = [...values].map(([key, items]) => [key, items.length === 1 ? items.join() : items]);
  return { values: Object.fromEntries(entries), notes };
}

/** True if a repeated flag adds to its earlier value. */
function addsUp(key: string): boolean {
  const lists: readonly unknown[] = ['plugins', 'names', 'labels', 'taints', 'thresholds', 'amounts', 'gracePeriods'];
  return settingsWithKey(key).some(({ repeatable, type }) => repeatable || lists.includes(type));
}

/** A later file replaces a value. With `+` after the key, it adds to the value. */
function merged(files: readonly K3sFile[]): ReadonlyMap<string, readonly string[]> {
  const all = new Map<string, readonly string[]>();
  for (const [name, value] of files.flatMap((file) => Object.entries(file))) {
    const key = name.replace(/\+$/, '');
    const items = [value ?? []].flat().flatMap(textsOf);
    all.set(key, [...(key === name ? [] : (all.get(key) ?? [])), ...items.filter((item) => item !== '')]);
  }
  return all;
}

/** YAML reads the item `oidc-groups-prefix=oidc:` as a map. */
function textsOf(item: unknown): readonly string[] {
  if (typeof item !== 'object' || item === null) return [String(item ?? '')];
  return Object.entries(item).map(([name, value]) => (value ? `${name}=${value}` : `${name}:`));
}

function splitAtCommas(items: readonly string[]): readonly string[] {
  return items.flatMap((item) => item.split(',').map((each) => each.trim())).filter((item) => item !== '');
}
