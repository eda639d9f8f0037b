import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { ApiClient } from '@trireme/client';
import { BadRequest, type MemberRecord, type SettingsOffer, type SettingValues } from '@trireme/membership';
import { type Kv, sleep, type World } from '@trireme/ports';
import { nodes, servicecidrs } from '@trireme/schema/resources';
import { keyOf } from '@trireme/settings';
import type { ServerOptions } from '../server-options.ts';
import { extraPodCidrOf, extraRangesProblem, rangeChangeProblem } from './extra-pod-ranges.ts';
import { changeOf, givenFixed, joinRefusal, planSettings, type SettingsNote, withChange } from './plan-settings.ts';
import { changeableSettings, describeDifferences, differing, fixedSettings, settingsIn } from './shared-settings.ts';

/** Its value is the changeable `SettingValues` as JSON. Members of 0.2 replace the whole value of `settingsKey`, so it is another key. */
const sharedKey = utf8('/trireme/shared-settings');
const everyMs = 1000;
/** All parts follow the cluster's value of this setting without a restart. */
const extraRanges = 'extraPodCidr';

type ChangeDeps = World & { readonly kv: Kv; readonly client: ApiClient };

/** A member's side of the settings that must agree. */
export interface SettingsAgreement {
  /** The options with the inherited values. */
  readonly options: ServerOptions;
  /** Answers a server that asks to join with the cluster's settings. Throws `BadRequest` if it differs. */
  admit(kv: Kv, offer: SettingsOffer | undefined): Promise<SettingValues>;
  /** Throws 'bad-range' if the member's change of the ranges of pods does not fit the cluster. Waits for the store if there is such a change. */
  checkChange(deps: ChangeDeps): Promise<void>;
  /** The cluster's added ranges of pods. Undefined until `follow` has read them. */
  extraPodCidr(): string | undefined;
  /** Makes the member's change, then keeps its note current and reports differences, until the signal aborts. */
  follow(deps: World & { readonly kv: Kv; readonly metrics: Metrics }, signal: AbortSignal): Promise<void>;
}

export function settingsOffer(options: ServerOptions): SettingsOffer {
  const { changeSetting = [], defaulted = [] } = options;
  const names = [...fixedSettings, ...changeableSettings].filter((name) => !defaulted.includes(name));
  const changes = changeableSettings.filter(
    (name) => changeSetting.includes('all') || changeSetting.includes(keyOf(name)),
  );
  return { given: settingsIn(options, names), changes };
}

/** Replaces the note of an earlier member in this directory. `cluster`: undefined for a new cluster, or from a member of 0.2. */
export function beginSettings(options: ServerOptions, cluster: SettingValues | undefined): void {
  mkdirSync(options.dataDir, { recursive: true, mode: 0o700 });
  writeNote(options.dataDir, { cluster, used: settingsOffer(options).given, inherits: cluster !== undefined });
}

/** Throws 'settings-differ' with the difference and its remedy. */
export function agreeOnSettings(options: ServerOptions, record: MemberRecord): SettingsAgreement {
  const { dataDir } = options;
  const offer = settingsOffer(options);
  const fixed = settingsIn({ ...record, ...record.network }, fixedSettings);
  const before = readJsonFile<SettingsNote>(noteFile(dataDir));
  const plan = planSettings(offer, fixed, before);
  if (plan.type === 'refuse') throw new CodedError('settings-differ', `start the member: ${plan.problem}`);
  const { used, inherited } = plan;
  const own = settingsIn(used, changeableSettings);
  const changed = changeOf(offer);
  const extra = extraPodCidrOf(offer.given);
  refuseRanges(extraRangesProblem(extra, record.network));
  // `--change-setting all` takes no range away from the pods.
  const namesRanges = extra !== '' || options.changeSetting?.includes(keyOf(extraRanges));
  const isOwn = (name: string): boolean => name !== extraRanges || namesRanges === true;
  const changes = changed === before?.changed ? [] : offer.changes.filter(isOwn);
  let extraNow: string | undefined;
  return {
    options: { ...options, ...inherited },
    extraPodCidr: () => extraNow,
    async checkChange(deps) {
      if (changes.includes(extraRanges)) refuseRanges(await judgeRangeChange(deps, record.network.podCidr, extra));
    },
    async admit(kv, joining) {
      const cluster = await changeShared(kv, (stored) => stored ?? own);
      const problem = joining && joinRefusal(joining, { ...cluster, ...fixed });
      if (problem) throw new BadRequest(`the settings of this server differ: ${problem}`);
      return cluster;
    },
    async follow({ time, logger, kv, metrics }, signal) {
      let note = before;
      let isPublished = false;
      let names: readonly string[] = [];
      let logged = '';
      const help = 'Settings in which this member differs from its cluster.';
      metrics.reading('trireme_settings_differing', help, 'gauge', () => [[names.length, {}]]);
      if (Object.keys(inherited).length > 0)
        logger.log('info', 'settings taken from the cluster', { flags: Object.keys(inherited).map(keyOf).join() });
      const publish = (stored = own): SettingValues => withChange(stored, { ...offer, changes });
      for (; !signal.aborted; await sleep(time, everyMs, signal)) {
        try {
          const cluster =
            (isPublished && (await readShared(kv, { serializable: true })).values) || (await changeShared(kv, publish));
          isPublished = true;
          extraNow = extraPodCidrOf(cluster);
          const apart = differing(used, cluster, changeableSettings).filter(isOwn);
          names = [...differing(used, fixed, givenFixed(used)), ...apart];
          const text = describeDifferences(used, { ...cluster, ...fixed }, names);
          if (text !== logged && text)
            logger.log('warn', `${text}. Restart this server without these flags, or with the cluster's values`);
          logged = text;
          const next = { cluster, used, inherits: note?.inherits === true || apart.length === 0, changed };
          if (JSON.stringify(next) !== JSON.stringify(note)) writeNote(dataDir, next);
          note = next;
        } catch (error) {
          logger.log('debug', 'cannot compare the settings with those of the cluster, retrying', { error });
        }
      }
    },
  };
}

function refuseRanges(problem: string | undefined): void {
  if (problem) throw new CodedError('bad-range', `set --${keyOf(extraRanges)}: ${problem}`);
}

async function judgeRangeChange({ time, logger, kv, client }: ChangeDeps, podCidr: string, extra: string) {
  for (let attempt = 1; ; attempt++) {
    try {
      const before = extraPodCidrOf((await readShared(kv)).values);
      const serviceCidr = (await client.resource(servicecidrs).list()).items
        .flatMap(({ spec }) => spec?.cidrs ?? [])
        .join();
      return (
        extraRangesProblem(extra, { podCidr, serviceCidr }) ??
        rangeChangeProblem(before, extra, (await client.resource(nodes).list()).items)
      );
    } catch (error) {
      logger.log(attempt === 10 ? 'warn' : 'debug', 'cannot check the new ranges of pods yet, retrying', { error });
      await sleep(time, everyMs);
    }
  }
}

/** The cluster's changeable settings, as the member in this directory has last seen them. */
export function clusterSettingsIn(dataDir: string): SettingValues {
  return readJsonFile<SettingsNote>(noteFile(dataDir))?.cluster ?? {};
}

async function readShared(kv: Kv, options: { readonly serializable?: boolean } = {}) {
  const [stored] = (await kv.range({ key: sharedKey, ...options })).kvs;
  return {
    values: stored && (JSON.parse(fromUtf8(stored.value)) as SettingValues),
    revision: stored?.modRevision ?? 0,
  };
}

/** `change` gets undefined if no member has stored its settings yet. */
async function changeShared(
  kv: Kv,
  change: (stored: SettingValues | undefined) => SettingValues,
): Promise<SettingValues> {
  for (;;) {
    const { values, revision } = await readShared(kv);
    const next = change(values);
    if (values && differing(values, next, changeableSettings).length === 0) return values;
    const { succeeded } = await kv.txn({
      compare: [{ key: sharedKey, target: 'mod', result: 'equal', value: revision }],
      success: [{ type: 'put', request: { key: sharedKey, value: utf8(JSON.stringify(next)) } }],
    });
    if (succeeded) return next;
  }
}

function noteFile(dataDir: string): string {
  return join(dataDir, 'settings.json');
}

function writeNote(dataDir: string, note: SettingsNote): void {
  writeFileDurably(noteFile(dataDir), `${JSON.stringify(note, null, 2)}\n`, 0o600);
}
