import type { SettingsOffer, SettingValues } from '@trireme/membership';
import { keyOf } from '@trireme/settings';
import {
  anyFile,
  changeableSettings,
  describeDifferences,
  differing,
  fixedSettings,
  settingsIn,
} from './shared-settings.ts';

/** What a member keeps about the settings that must agree, so that it can judge its flags before it starts its store. */
export interface SettingsNote {
  /** The cluster's changeable settings as last seen. Absent: the member has seen none yet. */
  readonly cluster?: SettingValues | undefined;
  /** The settings of the last start that was accepted, fixed ones included. */
  readonly used: SettingValues;
  /** The member takes the cluster's value where it has no flag. False until it has once agreed with the cluster. */
  readonly inherits: boolean;
  /** The change that the member has already made in the cluster, as from `changeOf`. A flag that stays in a unit acts only once. */
  readonly changed?: string | undefined;
}

export type SettingsPlan =
  | { readonly type: 'refuse'; readonly problem: string }
  | { readonly type: 'start'; readonly inherited: SettingValues; readonly used: SettingValues };

/**
 * Decides with which settings a member starts. Only a difference that is new for the member is refused. So a cluster whose
 * members differed before this check still starts, and a member can restart while a change has not reached it yet.
 * `fixed`: the cluster's fixed settings.
 */
export function planSettings(offer: SettingsOffer, fixed: SettingValues, note: SettingsNote | undefined): SettingsPlan {
  const { given, changes } = offer;
  const inherited = note?.inherits ? inheritance(offer, note) : {};
  const used = { ...inherited, ...given };
  if (!note) return { type: 'start', inherited, used };
  const isNew = (name: string): boolean => differing(used, note.used, [name]).length > 0;
  const checked = note.cluster ? changeableSettings.filter((name) => !changes.includes(name)) : [];
  const problem = refusal(used, { ...note.cluster, ...fixed }, [...givenFixed(given), ...checked].filter(isNew));
  return problem ? { type: 'refuse', problem } : { type: 'start', inherited, used };
}

/** Why a server may not join; undefined if it may. `cluster`: fixed and changeable settings. */
export function joinRefusal(offer: SettingsOffer, cluster: SettingValues): string | undefined {
  const { given, changes } = offer;
  const checked = changeableSettings.filter(
    (name) => !changes.includes(name) && (name in given || cluster[name] === anyFile),
  );
  return refusal(given, cluster, [...givenFixed(given), ...checked]);
}

/** The cluster's settings after the member's change. */
export function withChange(cluster: SettingValues, { given, changes }: SettingsOffer): SettingValues {
  const kept = Object.entries(cluster).filter(([name]) => !changes.includes(name));
  return { ...Object.fromEntries(kept), ...settingsIn(given, changes) };
}

/** Identifies the change that the flags ask for. */
export function changeOf({ given, changes }: SettingsOffer): string | undefined {
  // `all` must keep the text that it had in 0.3, or it would act again after an upgrade.
  const isAll = changes.length === changeableSettings.length;
  const named = changes.filter((name, at) => !isAll || name in given || at <= changes.indexOf('cloudProvider'));
  return changes.length === 0 ? undefined : JSON.stringify(named.map((name) => [name, given[name]]));
}

/** The fixed settings that flags name. The others have the cluster's values anyway. */
export function givenFixed(given: SettingValues): readonly string[] {
  return fixedSettings.filter((name) => name in given);
}

/** Files cannot be inherited. Other settings may need them, so a member that lacks one keeps the values that it had. */
function inheritance({ given, changes }: SettingsOffer, { cluster = {}, used }: SettingsNote): SettingValues {
  const open = changeableSettings.filter((name) => !(name in given) && !changes.includes(name));
  const source = open.some((name) => cluster[name] === anyFile) ? used : cluster;
  return settingsIn(
    source,
    open.filter((name) => source[name] !== anyFile),
  );
}

function refusal(own: SettingValues, cluster: SettingValues, checked: readonly string[]): string | undefined {
  const names = differing(own, cluster, checked);
  if (names.length === 0) return undefined;
  const fixed = names.filter((name) => !changeableSettings.includes(name));
  const remedy =
    fixed.length > 0
      ? `A cluster keeps ${fixed.map((name) => `--${keyOf(name)}`).join(' and ')} for ever: leave that out`
      : `Use the cluster's value, or change it for all servers by adding: --change-setting ${names.map(keyOf).join()}`;
  return `${describeDifferences(own, cluster, names)}. ${remedy}`;
}
