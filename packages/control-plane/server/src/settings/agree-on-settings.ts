import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import { BadRequest, type MemberRecord, type SettingsOffer, type SettingValues } from '@trireme/membership';
import { type Kv, sleep, type World } from '@trireme/ports';
import { keyOf } from '@trireme/settings';
import type { ServerOptions } from '../server-options.ts';
import { changeOf, givenFixed, joinRefusal, planSettings, type SettingsNote, withChange } from './plan-settings.ts';
import { changeableSettings, describeDifferences, differing, fixedSettings, settingsIn } from './shared-settings.ts';

/** Its value is the changeable `SettingValues` as JSON. Members of 0.2 replace the whole value of `settingsKey`, so it is another key. */
const sharedKey = utf8('/trireme/shared-settings');
const everyMs = 1000;

/** A member's side of the settings that must agree. */
export interface SettingsAgreement {
  /** The options with the inherited values. */
  readonly options: ServerOptions;
  /** Answers a server that asks to join with the cluster's settings. Throws `BadRequest` if it differs. */
  admit(kv: Kv, offer: SettingsOffer | undefined): Promise<SettingValues>;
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
  return {
    options: { ...options, ...inherited },
    async admit(kv, joining) {
      const cluster = await changeShared(kv, (stored) => stored ?? own);
      const problem = joining && joinRefusal(joining, { ...cluster, ...fixed });
      if (problem) throw new BadRequest(`the settings of this server differ: ${problem}`);
      return cluster;
    },
    async follow({ time, logger, kv, metrics }, signal) {
      const changed = changeOf(offer);
      let note = before;
      let isPublished = false;
      let names: readonly string[] = [];
      let logged = '';
      const help = 'Settings in which this member differs from its cluster.';
      metrics.reading('trireme_settings_differing', help, 'gauge', () => [[names.length, {}]]);
      if (Object.keys(inherited).length > 0)
        logger.log('info', 'settings taken from the cluster', { flags: Object.keys(inherited).map(keyOf).join() });
      const publish = (stored = own): SettingValues =>
        changed === before?.changed ? stored : withChange(stored, offer);
      for (; !signal.aborted; await sleep(time, everyMs, signal)) {
        try {
          const cluster =
            (isPublished && (await readShared(kv, { serializable: true })).values) || (await changeShared(kv, publish));
          isPublished = true;
          const apart = differing(used, cluster, changeableSettings);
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
