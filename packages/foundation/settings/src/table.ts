import { access, admission, api, audit, flowControl } from './api-sections.ts';
import { acme, backup, cluster, controlLoops, etcd, history, server, start, up } from './cluster-sections.ts';
import { containers, eviction, network, node } from './node-sections.ts';
import { type Placement, pathTypes, type Row, type Section, type Taker, type ValueOf } from './row.ts';

/** In the order of the help. A member's note of `--change-setting` has the shared settings in this order, so keep it. */
const sections = {
  ...{ up, start, server, cluster, backup, history, admission, api, flowControl, access, audit, controlLoops, etcd },
  ...{ acme, node, containers, network, eviction },
};

type Sections = typeof sections;
export type SectionName = keyof Sections;

/** A row with all that its section and its flag say. */
export interface Setting extends Omit<Row, keyof Placement>, Placement {
  /** The flag without its dashes, which is also the key in the configuration file: 'oidc-ca-file'. */
  readonly key: string;
  /** The property of the options: 'oidcCaFile'. */
  readonly name: string;
  /** '<file>', '[boolean]', or '' for a switch. */
  readonly placeholder: string;
  readonly section: SectionName;
  readonly title: string;
  readonly isPath: boolean;
}

/** A key can have several rows, but only one for each taker. */
export const settings: readonly Setting[] = Object.entries<Section>(sections).flatMap(
  ([section, { rows, ...shared }]) =>
    Object.entries(rows).map(([flag, row]) => {
      const [key = '', placeholder = ''] = flag.split(' ');
      const name = key.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
      const isPath = pathTypes.some((type) => type === row.type);
      return { ...shared, ...row, key, name, placeholder, section: section as SectionName, isPath };
    }),
);

type NameOf<Flag> = Flag extends `${infer Key} ${string}`
  ? NameOf<Key>
  : Flag extends `${infer First}-${infer Rest}`
    ? `${First}${Capitalize<NameOf<Rest>>}`
    : Flag & string;

/** The union of the sections' rows that the taker has, each with its name. */
type RowsOf<In extends SectionName, By extends Taker> = {
  [S in In]: {
    [Flag in keyof Sections[S]['rows']]: Sections[S]['rows'][Flag] extends infer R
      ? [By & (R extends Pick<Placement, 'takers'> ? R : Sections[S])['takers'][number]] extends [never]
        ? never
        : R & { readonly name: NameOf<Flag> }
      : never;
  }[keyof Sections[S]['rows']];
}[In];

type Values<Rows> = {
  readonly [R in Rows & { name: string; type: unknown } as R['name']]: ValueOf<R['type']>;
};
type Options<Rows> = Partial<Values<Rows>> & Values<Extract<Rows, { preset: unknown }>>;

/** What the command line gives to a taker. Paths are absolute, durations in milliseconds and sizes in bytes. */
export type OptionsOf<By extends Taker> = Options<RowsOf<SectionName, By>>;
/** The options of some sections, for code that needs only these. */
export type SectionOptions<In extends SectionName, By extends Taker = Taker> = Options<RowsOf<In, By>>;

export function settingsOf(taker: Taker): readonly Setting[] {
  return settings.filter(({ takers }) => takers.includes(taker));
}

/** The rows of a key of the configuration file, which may be a former one. */
export function settingsWithKey(key: string): readonly Setting[] {
  return settings.filter((setting) => setting.section !== 'up' && [setting.key, setting.formerly].includes(key));
}

/** 'oidc-ca-file' for 'oidcCaFile'. */
export function keyOf(name: string): string {
  return settings.find((setting) => setting.name === name)?.key ?? name;
}

/** The values that code uses for options that are absent. */
export const defaults = Object.fromEntries(
  settings.flatMap((setting) => ('default' in setting ? [[setting.name, setting.default]] : [])),
) as Values<Extract<RowsOf<SectionName, Taker>, { default: unknown }>>;

/** The options of a taker that got no flag. */
export function presetsOf<By extends Taker>(taker: By): OptionsOf<By> {
  const preset = settingsOf(taker).filter((setting) => 'preset' in setting);
  return Object.fromEntries(preset.map(({ name, preset }) => [name, preset])) as OptionsOf<By>;
}

/** The options that are set and belong to one of these settings. */
export function pickOptions<T extends object>(options: T, wanted: readonly Setting[]): Partial<T> {
  const isWanted = (name: string): boolean => wanted.some((setting) => setting.name === name);
  return Object.fromEntries(
    Object.entries(options).filter(([name, value]) => value !== undefined && isWanted(name)),
  ) as T;
}

export function sectionOptions<In extends SectionName>(section: In, options: SectionOptions<In>): SectionOptions<In> {
  const rows = settings.filter((setting) => setting.section === section);
  return pickOptions(options, rows) as SectionOptions<In>;
}
