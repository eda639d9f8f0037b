import { hideSecrets } from '@trireme/base';
import type { AcmeFailure } from '@trireme/ports';

const errorType = 'urn:ietf:params:acme:error:';
export const rateLimited = `${errorType}rateLimited`;
const maxLength = 500;

/** lego has one exit code for all failures, but its log has the error types of RFC 8555. */
export function readFailure(log: string, credentials: readonly string[]): AcmeFailure {
  // An entry of lego 4 begins with the time and can have several lines. lego 5 writes JSON.
  const entries = log.split(/^(?:\d{4}\/\d\d\/\d\d [\d:]{8} |(?=\{"time"))/m).map(textOf);
  const text = entries.find((each) => each.includes(rateLimited)) ?? entries.at(-1) ?? '';
  const message = hideSecrets(text, credentials)
    .replace(/\s+/g, ' ')
    .replace(/^.*one or more domains had a problem:/, '')
    .replace(/acme: error: \d+ :: (\w+ :: \S+ :: )?urn:ietf:params:acme:error:(\w+) ::/g, '$2:')
    .trim()
    .slice(0, maxLength);
  if (text.includes(`${errorType}accountDoesNotExist`)) return { failure: 'no-account', message };
  if (!text.includes(rateLimited)) return { failure: 'other', message };
  // lego does not show the header Retry-After. Let's Encrypt repeats the time in its message.
  const [, day, time] = /retry after (\d{4}-\d\d-\d\d)[ T]([\d:]{8})/.exec(text) ?? [];
  return { failure: 'rate-limited', message, retryMs: Date.parse(`${day}T${time}Z`) || undefined };
}

function textOf(entry: string): string {
  try {
    const { error, msg } = JSON.parse(entry) as { readonly error?: unknown; readonly msg?: unknown };
    return [error, msg].find((each) => typeof each === 'string') ?? entry;
  } catch {
    return entry;
  }
}
