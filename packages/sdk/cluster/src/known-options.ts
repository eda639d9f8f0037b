import { CodedError } from '@trireme/base';

/** Has each option of `Options`, so the compiler keeps it complete. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/** Throws 'bad-options' for an option that would be ignored. */
export function refuseUnknownOptions(action: string, options: object, known: Readonly<Record<string, true>>): void {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  const names = Object.keys(known).join(', ');
  throw new CodedError('bad-options', `${action}: there is no option '${unknown}'. The options are ${names}.`);
}
