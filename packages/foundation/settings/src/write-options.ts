import { durationTypes, hourMs, mebibyte, minuteMs, secondMs, type Taker } from './row.ts';
import { type OptionsOf, type Setting, settingsOf } from './table.ts';

export type WrittenValue = string | number | boolean | readonly string[];

/** Options whose values can be written again. Those that parse into records or maps cannot. */
export type WritableOptions<By extends Taker> = {
  readonly [Name in keyof OptionsOf<By>]?: Extract<OptionsOf<By>[Name], WrittenValue> | undefined;
};

const timeUnits = Object.entries({ h: hourMs, m: minuteMs, s: secondMs });

/** A value as a user would write it: a duration or a size gets its unit. */
export function writtenValue({ type }: Setting, value: WrittenValue): WrittenValue {
  if (typeof value !== 'number' || value === 0) return value;
  if (type === 'size') return value % mebibyte === 0 ? `${value / mebibyte}Mi` : value;
  if (!durationTypes.some((each) => each === type)) return value;
  const [unit, ms] = timeUnits.find(([, each]) => value % each === 0) ?? ['ms', 1];
  return `${value / ms}${unit}`;
}

/**
 * The options that the taker knows and that are set, in their order. `key` is the oldest name of the flag, because an earlier
 * release may read it after a rollback.
 */
export function writeOptions<By extends Taker>(
  taker: By,
  options: WritableOptions<By>,
): readonly { readonly setting: Setting; readonly key: string; readonly value: WrittenValue }[] {
  const known = settingsOf(taker);
  return Object.entries<WrittenValue | undefined>(options).flatMap(([name, value]) => {
    const setting = known.find((each) => each.name === name);
    if (!setting || value === undefined || (typeof value === 'object' && value.length === 0)) return [];
    return [{ setting, key: setting.formerly ?? setting.key, value: writtenValue(setting, value) }];
  });
}

/** The arguments that give these options to a process. */
export function flagsFor<By extends Taker>(taker: By, options: WritableOptions<By>): readonly string[] {
  return writeOptions(taker, options).flatMap(({ setting: { placeholder }, key, value }) => {
    if (placeholder === '') return value ? [`--${key}`] : [];
    return [value]
      .flat()
      .flatMap((item) => (placeholder.startsWith('[') ? [`--${key}=${item}`] : [`--${key}`, `${item}`]));
  });
}
