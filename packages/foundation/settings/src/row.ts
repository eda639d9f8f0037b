/** A command or an internal process that takes settings. `setup` and `service install` take those of `server` and `agent`. */
export type Taker = 'server' | 'agent' | 'up' | 'controllers' | 'proxy' | 'http-proxy' | 'envtest';

export const evictionSignals = [
  'memory.available',
  'nodefs.available',
  'nodefs.inodesFree',
  'imagefs.available',
  'imagefs.inodesFree',
  'pid.available',
] as const;
export const taintEffects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'] as const;

type BySignal<T> = ReadonlyMap<(typeof evictionSignals)[number], T>;
type Amount = { readonly amount: number } | { readonly share: number };

/** Their values are in milliseconds. */
export const durationTypes = ['duration', 'timeout', 'interval', 'age'] as const;
/**
 * A relative value starts from the directory of the configuration file. That includes `etcdPrefix`, which names no file: since 0.3
 * clusters have their keys under the prefix that results.
 */
export const pathTypes = ['directory', 'file', 'input', 'output', 'auditPolicy', 'cloudModule', 'etcdPrefix'] as const;

type TextType =
  | 'portRange'
  | (typeof pathTypes)[number]
  | ('text' | 'secret' | 'names' | 'durationText' | 'algorithms' | 'authorizers' | 'repository' | 'socket' | 'proxyUrl')
  | ('clusterName' | 'machineName' | 'domain' | 'host' | 'listenAddress' | 'ipAddresses' | 'virtualAddress')
  | ('podRange' | 'podRanges' | 'nodePodRange' | 'serviceRange' | 'loadBalancer' | 'ranges' | 'email' | 'httpsUrl');
type ListType = 'listenAddresses' | 'hosts' | 'members' | 'etcdUrls' | 'claims' | 'plugins' | 'sharedFlags' | 'mounts';

/** The value of each named type. The command line has a parser for each. */
export interface TypeValues
  extends Record<TextType, string>,
    Record<ListType, readonly string[]>,
    Record<(typeof durationTypes)[number] | 'rate' | 'pids', number> {
  /** A flag without a value. */
  switch: boolean;
  boolean: boolean;
  /** In bytes. */
  size: number;
  labels: Readonly<Record<string, string>>;
  taints: readonly { readonly key: string; readonly value?: string; readonly effect: (typeof taintEffects)[number] }[];
  reserved: { readonly cpuMillis: number; readonly memoryBytes: number; readonly pids: number };
  thresholds: BySignal<Amount>;
  amounts: BySignal<Amount>;
  gracePeriods: BySignal<number>;
}

/** A named type, a list of choices, or a range of whole numbers. */
export type SettingType = keyof TypeValues | readonly string[] | { readonly from: number; readonly to: number };

export type ValueOf<Type> = Type extends keyof TypeValues
  ? TypeValues[Type]
  : Type extends readonly (infer Choice)[]
    ? Choice
    : number;

/** What a section says for all its rows. A row can differ. */
export interface Placement {
  readonly takers: readonly Taker[];
  /**
   * - `machine`: each machine has its own value.
   * - `shared`: all servers must agree, and `--change-setting` changes the value.
   * - `fixed`: the first start of the cluster sets the value for ever.
   * - `recorded`: the cluster's record has the value, and the flag has its own rule.
   */
  readonly scope: 'machine' | 'shared' | 'fixed' | 'recorded';
  /**
   * - `always`: a backup has the value that the server runs with, and the files that it names.
   * - `file`: a restore brings the value back only if the server's configuration file had it.
   * - `never`: the value describes one machine or one start, so a restore drops it.
   */
  readonly backup: 'always' | 'file' | 'never';
}

export interface Details<Value = unknown> extends Partial<Placement> {
  /** The code that acts on the setting takes it from `defaults`. Options lack it, so that a given value can be told from it. */
  readonly default?: Value;
  /** A default that the command line puts into the options. */
  readonly preset?: Value;
  /** The default in words, for the help. */
  readonly otherwise?: string;
  /** An environment variable that gives the value. */
  readonly variable?: string;
  /** The flag's name in earlier releases. It keeps working, also as a key of the configuration file. */
  readonly formerly?: string;
  /** Each item of a list is one use of the flag. */
  readonly repeatable?: true;
  /** Servers agree if they have the same items in any order. */
  readonly unordered?: true;
  /** The names of options that exclude this one, and the values that it gives to others. */
  readonly conflicts?: readonly string[];
  readonly implies?: Readonly<Record<string, string>>;
}

export interface Row extends Details {
  readonly type: SettingType;
  readonly help: string;
}

export function row<const Type extends SettingType, const More extends Details<ValueOf<Type>> = Record<never, never>>(
  type: Type,
  help: string,
  more?: More,
) {
  return { type, help, ...more } as { readonly type: Type; readonly help: string } & NoInfer<More>;
}

export interface Section extends Placement {
  /** Its heading in the help and in the reference. */
  readonly title: string;
  /** By the flag without its dashes, followed by `<value>`, by `[value]` if that is optional, or by nothing. */
  readonly rows: Readonly<Record<string, Row>>;
}

export const onOrOff = ['on', 'off'] as const;
export const secondMs = 1000;
export const minuteMs = 60_000;
export const hourMs = 3_600_000;
export const mebibyte = 2 ** 20;
