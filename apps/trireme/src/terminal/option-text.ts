import type { Option } from 'commander';

/** An option's description in help texts, with its choices, default value and environment variable. */
export function optionText(option: Option): string {
  const { description, argChoices, defaultValue, defaultValueDescription, envVar } = option;
  const shown = option.required || option.optional ? (defaultValueDescription ?? String(defaultValue ?? '')) : '';
  const notes = [
    ...(argChoices ? [`one of ${argChoices.join(', ')}`] : []),
    ...(shown ? [`default: ${shown}`] : []),
    ...(envVar ? [`environment: ${envVar}`] : []),
  ];
  return notes.length === 0 ? description : `${description} (${notes.join('; ')})`;
}
