import { getOwn } from './json.ts';

const controls = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu;
const shortForms: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/**
 * Writes line breaks and control characters as JSON escapes. Text from other users could otherwise pose as another line of a log
 * or table, or control a terminal. Compact JSON stays valid. `kept`: characters to leave as they are.
 */
export function escapeControls(text: string, kept = ''): string {
  return text.replace(controls, (found) =>
    kept.includes(found)
      ? found
      : (getOwn(shortForms, found) ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}
