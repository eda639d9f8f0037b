import { fnv32a } from '@trireme/api-machinery';
import { escapeControls, utf8 } from '@trireme/base';
import type { LogLine } from '../logs.ts';

export interface LineOptions {
  readonly hasColour: boolean;
  readonly namesContainer: boolean;
  /** Lines of other days get their date. */
  readonly nowMs: number;
}

const esc = '\u001b';
/** Splits at Select Graphic Rendition, and keeps its parameters. */
const styles = new RegExp(`${esc}\\[([\\d;]{0,40})m`);
/** Bold, faint, italic, underline, their ends, and colours of the text. Backgrounds and the others could hide text. */
const harmless = /^(?:(?:0?[0-4]|2[2-4]|3[1-79]|9[0-7]|38;5;\d{1,3}|38;2(?:;\d{1,3}){3})(?:;|$))*$/;
const podColours = [32, 33, 34, 35, 36, 92, 94, 95, 96];

/**
 * Formats a line for a terminal: local time, pod, text. Of the escapes in the text only colours pass, and they end with the line.
 * Other control characters are written out.
 */
export function createLineFormat({ hasColour, namesContainer, nowMs }: LineOptions): (line: LogLine) => string {
  const style = (code: number | string): string => (hasColour ? `${esc}[${code}m` : '');
  const padded = (value: number): string => String(value).padStart(2, '0');
  const dayOf = (date: Date): string =>
    `${date.getFullYear()}-${padded(date.getMonth() + 1)}-${padded(date.getDate())}`;
  const today = dayOf(new Date(nowMs));
  return ({ time, pod, container, text }) => {
    const date = new Date(`${time.slice(0, 23)}Z`);
    const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map(padded).join(':');
    const stamp = `${dayOf(date) === today ? '' : `${dayOf(date)} `}${clock}.${escapeControls(time.slice(20, 23))}`;
    const source = escapeControls(namesContainer ? `${pod}/${container}` : pod);
    // A container with a terminal ends its lines with a carriage return.
    const parts = text.replace(/\r$/, '').split(styles);
    const shown = parts.map((part, at) =>
      at % 2 === 0 ? escapeControls(part, '\t') : harmless.test(part) ? style(part) : style(0),
    );
    const colour = podColours[fnv32a(utf8(pod)) % podColours.length] as number;
    return `${style(2)}${stamp}${style(0)} ${style(colour)}${source}${style(0)} ${shown.join('')}${parts.length > 1 ? style(0) : ''}`;
  };
}
