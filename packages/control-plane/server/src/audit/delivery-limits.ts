import type { BufferLimits } from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import { defaults } from '@trireme/settings';
import type { AuditOptions } from '../server-options.ts';

export type AuditBackend = 'log' | 'webhook';

/** The memory for waiting events of one backend, in characters. It grows with the buffer, by an ordinary event each. */
const memory = { least: 16 * 1024 * 1024, forEvent: 1600 };

/** How the events of a backend are delivered. Throws upstream's error for options that do not fit together. */
export function deliveryLimits(backend: AuditBackend, options: AuditOptions): BufferLimits {
  const all = { ...defaults, ...options };
  const own = backend === 'log' ? 'auditLog' : 'auditWebhook';
  const [eventBytes, batchBytes] = [all[`${own}TruncateMaxEventSize`], all[`${own}TruncateMaxBatchSize`]];
  if (batchBytes < eventBytes) {
    const problem = `max batch size ${batchBytes}, must be greater than max event size (${eventBytes})`;
    throw new CodedError('invalid-audit-flags', `invalid audit truncate ${backend} ${problem}`);
  }
  const throttle = { perSecond: all[`${own}BatchThrottleQps`], burst: all[`${own}BatchThrottleBurst`] };
  return {
    mode: all[`${own}Mode`],
    mostEvents: all[`${own}BatchMaxSize`],
    waitMs: all[`${own}BatchMaxWait`],
    mostWaiting: Math.max(memory.least, all[`${own}BatchBufferSize`] * memory.forEvent),
    mostWaitingEvents: all[`${own}BatchBufferSize`],
    throttle: all[`${own}BatchThrottleEnable`] ? throttle : undefined,
    truncation: all[`${own}TruncateEnabled`] ? { eventBytes, batchBytes } : undefined,
  };
}
