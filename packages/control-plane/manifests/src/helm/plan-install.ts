import { type Bytes, fromBase64, getOwn, minuteMs, parseDurationMs, toBase64, utf8 } from '@trireme/base';
import type { ChartSpec, HelmChart, HelmChartConfig, ReleasePlace } from './helm-kinds.ts';

/** Commands of helm that run one after another in a new directory. */
export interface HelmJob {
  readonly place: ReleasePlace;
  readonly commands: readonly (readonly string[])[];
  /** By their names in that directory. */
  readonly files?: Readonly<Record<string, string | Bytes>>;
  /** A command is killed after this time. */
  readonly limitMs: number;
}

export interface ChartInputs {
  readonly chart: HelmChart;
  readonly config: HelmChartConfig | undefined;
  /** The Secrets that these name, as far as they exist, with decoded values. */
  readonly secrets: ReadonlyMap<string, { readonly uid: string; readonly data: Readonly<Record<string, string>> }>;
  /** The data of `repoCAConfigMap`. */
  readonly cas: readonly string[];
}

export function placeOf({ metadata, spec }: HelmChart): ReleasePlace {
  return { namespace: spec?.targetNamespace || (metadata.namespace ?? ''), driver: spec?.driver ?? 'secret' };
}

export function timeoutMsOf({ spec }: HelmChart): number {
  return Math.min(Math.max(parseDurationMs(spec?.timeout ?? '') ?? 5 * minuteMs, 0), 24 * 60 * minuteMs);
}

/** helm's timeout counts for each step: the hooks before, the objects, and the hooks after. */
export function limitMsOf(chart: HelmChart): number {
  return 3 * timeoutMsOf(chart) + 2 * minuteMs;
}

/** A text that changes when the release needs an upgrade. The uids keep readers of its hash from guessing the values of Secrets. */
export function wantedState({ chart, config, secrets }: ChartInputs): string {
  const followed = [chart, config]
    .flatMap((each) => each?.spec?.valuesSecrets ?? [])
    .filter((each) => !each.ignoreUpdates);
  return JSON.stringify([chart.spec, config?.spec, followed.map(({ name = '' }) => secrets.get(name))]);
}

/**
 * The job that installs or upgrades the release, or throws what the user must correct. No field can name a file of the server or add a
 * flag: each value is joined to its flag, and a chart is an archive, a URL or a name in a repository.
 */
export function planInstall(
  inputs: ChartInputs,
  options: { readonly hasEgress: boolean; readonly defaultVersion?: string | undefined },
): HelmJob {
  const { chart, config } = inputs;
  const { spec = {} } = chart;
  const source = sourceOf(inputs, options.hasEgress);
  const values = valuesOf(inputs).map((content, at) => [`values-${at + 1}.yaml`, content] as const);
  const { serverSide, forceConflicts } = { ...spec, ...config?.spec };
  const flags = flagsOf({
    version: spec.version || options.defaultVersion,
    timeout: spec.timeout,
    'create-namespace': spec.createNamespace,
    'take-ownership': spec.takeOwnership,
    'server-side': serverSide,
    'force-conflicts': forceConflicts,
  });
  // Without --reset-values, helm would keep the old values when the last one is removed.
  const upgrade = [
    ...['upgrade', '--install', '--reset-values', ...flags, ...source.flags],
    ...values.map(([name]) => `--values=${name}`),
    ...Object.entries(spec.set ?? {})
      .sort()
      .map(setFlag),
    ...['--', chart.metadata.name, source.reference],
  ];
  const files = { ...source.files, ...Object.fromEntries(values) };
  return {
    place: placeOf(chart),
    commands: [...(source.before ? [source.before] : []), upgrade],
    files,
    limitMs: limitMsOf(chart),
  };
}

function flagsOf(values: Readonly<Record<string, string | boolean | undefined>>): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) => (value ? [`--${name}=${value}`] : []));
}

/** As in k3s, a text stays one text unless it is a boolean or null. helm would split it at a comma without a backslash. */
function setFlag([key, value]: readonly [string, string | number]): string {
  if (typeof value === 'number' || /^(true|false|null)$/i.test(value)) return `--set=${key}=${value}`;
  return `--set-string=${key}=${value.replaceAll(/\\.|,/gs, (found) => (found === ',' ? '\\,' : found))}`;
}

function secretValue({ secrets }: ChartInputs, name: string, key: string, otherwise?: string): string {
  const value = getOwn(secrets.get(name)?.data ?? {}, key) ?? otherwise;
  if (value !== undefined) return value;
  throw new Error(`the Secret ${name} with the key ${key} is missing. Create it in the namespace of the HelmChart`);
}

/** Later values win. */
function valuesOf(inputs: ChartInputs): readonly string[] {
  return [inputs.chart.spec, inputs.config?.spec]
    .flatMap(({ valuesContent = '', values, valuesSecrets = [] } = {}) => [
      valuesContent,
      values ? JSON.stringify(values) : '',
      ...valuesSecrets.flatMap(({ name = '', keys = [], ignoreUpdates }) =>
        keys.map((key) => secretValue(inputs, name, key, ignoreUpdates ? '' : undefined)),
      ),
    ])
    .filter((content) => content !== '');
}

interface Source {
  readonly reference: string;
  readonly flags: readonly string[];
  readonly files: HelmJob['files'];
  readonly before?: readonly string[];
}

/** Passwords go into files, because every user of the machine can read a command line. */
function sourceOf(inputs: ChartInputs, hasEgress: boolean): Source {
  const { spec = {} } = inputs.chart;
  if (spec.chartContent) {
    const archive = fromBase64(spec.chartContent.replaceAll(/\s/g, ''));
    if (!archive) throw new Error('chartContent must be a .tgz archive in base64');
    return { reference: './chart.tgz', flags: [], files: { 'chart.tgz': archive } };
  }
  const { url, host, name } = addressOf(spec);
  if (!hasEgress && !/^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/.test(host))
    throw new Error(`egress is off, so ${host} is not asked for the chart. Put it into chartContent`);
  const [authSecret, dockerSecret] = [spec.authSecret?.name, spec.dockerRegistrySecret?.name];
  const [username, password] = authSecret
    ? ['username', 'password'].map((key) => secretValue(inputs, authSecret, key))
    : [];
  const ca = [spec.repoCA ?? '', ...inputs.cas].join('\n').trim();
  const caFile = ca && 'ca.pem';
  const access = {
    'ca-file': caFile,
    'insecure-skip-tls-verify': spec.insecureSkipTLSVerify,
    'plain-http': spec.plainHTTP,
  };
  if (name === undefined) {
    if (authSecret && !url.startsWith('oci:')) throw new Error('authSecret needs repo, or a chart at oci://');
    const auths = authSecret ? { [host]: { auth: toBase64(utf8(`${username}:${password}`)) } } : {};
    const logins = dockerSecret ? secretValue(inputs, dockerSecret, '.dockerconfigjson') : JSON.stringify({ auths });
    const files = { 'ca.pem': ca, 'logins.json': onlyLogins(logins) };
    return { reference: url, flags: flagsOf({ ...access, 'registry-config': 'logins.json' }), files };
  }
  const entry = {
    name: 'repo',
    url,
    username,
    password,
    caFile,
    insecure_skip_tls_verify: spec.insecureSkipTLSVerify,
    pass_credentials_all: spec.authPassCredentials,
  };
  const files = { 'ca.pem': ca, 'repo.json': JSON.stringify({ repositories: [entry] }) };
  const list = '--repository-config=repo.json';
  return { reference: `repo/${name}`, flags: [...flagsOf(access), list], files, before: ['repo', 'update', list] };
}

/** The other keys of Docker's configuration name programs, which helm would run. */
function onlyLogins(text: string): string {
  try {
    return JSON.stringify({ auths: JSON.parse(text).auths });
  } catch {
    throw new Error('the .dockerconfigjson of dockerRegistrySecret is not JSON');
  }
}

/** With `name`, the URL is that of a repository. */
function addressOf({ chart = '', repo = '' }: ChartSpec): {
  readonly url: string;
  readonly host: string;
  readonly name?: string;
} {
  if (chart.includes('%{KUBERNETES_API}%'))
    throw new Error('only k3s serves this chart. Name its repo, or put it into chartContent');
  const name = /^(?:\w[\w.-]*\/)?(\w[\w.-]*)$/.exec(chart)?.[1];
  const url = name ? repo : chart;
  const host = /^(?:https?|oci):\/\/(?:[^/?#@]*@)?([^/?#@]+)(?:[/?]|$)/.exec(url)?.[1];
  // helm first tries each reference as a path.
  if (!host || url.split('/').includes('..'))
    throw new Error('chart must be a URL with https://, http:// or oci://, or a name beside such a URL in repo');
  if (!name) return { url, host };
  return url.startsWith('oci:') ? { url: `${url.replace(/\/$/, '')}/${chart}`, host } : { url, host, name };
}
