import type { AuditOptions } from '@trireme/server';
import { deliveryLimits } from '@trireme/server';
import { flagsFor, sectionOptions } from '@trireme/settings';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { withSettingsOf } from '../config/setting-option.ts';

function parsed(args: readonly string[]): AuditOptions {
  const command = withSettingsOf('server', new Command().exitOverride().configureOutput({ writeErr: () => undefined }));
  return sectionOptions('audit', command.parse(args, { from: 'user' }).opts());
}

it("has upstream's defaults for the webhook", () => {
  expect(deliveryLimits('webhook', { auditLogMode: 'blocking' })).toMatchObject({
    mode: 'batch',
    mostEvents: 400,
    waitMs: 30_000,
    mostWaitingEvents: 10_000,
    throttle: { perSecond: 10, burst: 15 },
    truncation: undefined,
  });
});

it.each(['log', 'webhook'] as const)('reads the flags of the %s, also in the process that gets them', (backend) => {
  const flags = [
    'mode=blocking',
    'batch-buffer-size=20000',
    'batch-max-size=5',
    'batch-max-wait=2s',
    'batch-throttle-enable',
    'batch-throttle-qps=0.5',
    'batch-throttle-burst=3',
    'truncate-enabled',
    'truncate-max-batch-size=900',
    'truncate-max-event-size=800',
  ].map((flag) => `--audit-${backend}-${flag}`);
  expect(deliveryLimits(backend, parsed(flagsFor('server', parsed(flags))))).toEqual({
    mode: 'blocking',
    mostEvents: 5,
    waitMs: 2000,
    mostWaiting: 32_000_000,
    mostWaitingEvents: 20_000,
    throttle: { perSecond: 0.5, burst: 3 },
    truncation: { eventBytes: 800, batchBytes: 900 },
  });
});

it.each([
  ['mode=never', 'Allowed choices are batch, blocking, blocking-strict'],
  ['batch-throttle-qps=0', 'Give a number from 0.001'],
  [
    'truncate-max-batch-size=5',
    'invalid audit truncate webhook max batch size 5, must be greater than max event size (102400)',
  ],
])('refuses --audit-webhook-%s', (flag, message) => {
  expect(() => deliveryLimits('webhook', parsed([`--audit-webhook-${flag}`]))).toThrow(message);
});
