import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Audit,
  type AuditPolicy,
  type AuditSink,
  type BufferedSink,
  createBufferedSink,
  createWebhookDelivery,
  defaultAuditPolicy,
  legacyLine,
  readAuditPolicy,
} from '@trireme/apiserver';
import { CodedError, dayMs, messageOf } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { ConnectRemoteServer, World } from '@trireme/ports';
import { defaults } from '@trireme/settings';
import { readWebhookKubeconfig } from '../access/webhook-kubeconfig.ts';
import type { AuditOptions } from '../server-options.ts';
import type { AuditBackend } from './delivery-limits.ts';
import { deliveryLimits } from './delivery-limits.ts';
import { openRotatingFile } from './rotating-file.ts';

export interface OpenAudit extends Audit {
  /** Writes the last events. */
  close(): Promise<void>;
}

export interface AuditSurroundings {
  readonly dataDirectory: string;
  readonly metrics: Metrics;
  readonly connectRemote: ConnectRemoteServer;
}

/** Opens the log, and the webhook if there is one. */
export async function openAudit(
  world: World,
  { dataDirectory, metrics, connectRemote }: AuditSurroundings,
  options: AuditOptions,
): Promise<OpenAudit> {
  const path = options.auditLogPath ?? join(dataDirectory, 'logs', 'audit.log');
  const limits = {
    days: options.auditLogMaxage ?? defaults.auditLogMaxage,
    files: options.auditLogMaxbackup ?? defaults.auditLogMaxbackup,
  };
  const sizeMegabytes = options.auditLogMaxsize ?? defaults.auditLogMaxsize;
  const lost = lossReporter(world, metrics);
  const sinks = [
    await openLog(world, path, { ...limits, sizeMegabytes }, options, lost),
    ...(options.auditWebhookConfigFile
      ? [openWebhook(world, options.auditWebhookConfigFile, connectRemote, options, lost)]
      : []),
  ];
  return {
    policy: policyOf(world, options),
    flags: {
      'audit-policy-file': options.auditPolicyFile ?? '(built in)',
      'audit-log-path': path,
      'audit-log-maxage': String(limits.days),
      'audit-log-maxbackup': String(limits.files),
      'audit-log-maxsize': String(sizeMegabytes),
    },
    sink: allOf(sinks),
    async close() {
      await Promise.all(sinks.map((sink) => sink.flush()));
    },
  };
}

function allOf(sinks: readonly AuditSink[]): AuditSink {
  if (sinks.some(({ blocks }) => blocks)) {
    return { blocks: true, write: async (event) => void (await Promise.all(sinks.map((sink) => sink.write(event)))) };
  }
  return {
    write(event) {
      for (const sink of sinks) void sink.write(event);
    },
  };
}

/** The mode 'blocking-strict' can refuse a request only by the event of its arrival. */
function policyOf(world: World, options: AuditOptions): AuditPolicy {
  const { auditPolicyFile: file, auditLogMode, auditWebhookConfigFile, auditWebhookMode } = options;
  const isStrict = [auditLogMode, auditWebhookConfigFile && auditWebhookMode].includes('blocking-strict');
  if (file === undefined) return isStrict ? { ...defaultAuditPolicy, omitStages: [] } : defaultAuditPolicy;
  const policy = readPolicyFile(world, file);
  if (isStrict && policy.omitStages?.includes('RequestReceived')) {
    world.logger.log(
      'warn',
      'blocking-strict refuses no request, because the audit policy omits the stage RequestReceived',
      { file },
    );
  }
  return policy;
}

/** Throws upstream's errors. */
function readPolicyFile({ logger }: World, file: string): AuditPolicy {
  try {
    const { policy, warnings } = readAuditPolicy(readFileSync(file));
    if (warnings.length > 0)
      logger.log('warn', 'the audit policy has fields without effect', { file, warnings: warnings.join('; ') });
    return policy;
  } catch (error) {
    throw new CodedError('invalid-audit-policy', `loading audit policy file: ${messageOf(error)}: from file ${file}`);
  }
}

type ReportLoss = (plugin: AuditBackend) => (events: number, reason: unknown) => void;

const reportEveryMs = 60_000;

/** Losses before the delivery, with the names of upstream's plugins for them. */
const earlyLosses = new Map<unknown, { readonly plugin: string; readonly error: string }>([
  ['full', { plugin: 'buffered', error: 'too many events wait' }],
  ['too-large', { plugin: 'truncate', error: 'event is too large even after truncating' }],
]);

/** Counts lost events. Logs at most one line a minute, because a full disk loses all of them. */
function lossReporter({ time, logger }: World, metrics: Metrics): ReportLoss {
  const errors = metrics.counter('apiserver_audit_error_total', 'Audit events that were lost.', ['plugin']);
  let reportedMs = Number.NEGATIVE_INFINITY;
  return (plugin) => (events, reason) => {
    const early = earlyLosses.get(reason);
    errors.of(early?.plugin ?? plugin).add(events);
    if (time.monotonic() - reportedMs < reportEveryMs) return;
    reportedMs = time.monotonic();
    logger.log('error', 'audit events are lost', { plugin, error: early?.error ?? reason });
  };
}

async function openLog(
  { time, logger }: World,
  path: string,
  { days, files, sizeMegabytes }: { readonly days: number; readonly files: number; readonly sizeMegabytes: number },
  options: AuditOptions,
  lost: ReportLoss,
): Promise<BufferedSink> {
  const { auditLogFormat, auditLogCompress: compress = defaults.auditLogCompress } = options;
  const rotation = { mostBytes: sizeMegabytes * 1024 * 1024, kept: files, mostAgeMs: days * dayMs, compress };
  const file =
    path === '-'
      ? { append: async (text: string) => void process.stdout.write(text) }
      : await openRotatingFile(path, rotation, time.now, (error) =>
          logger.log('warn', 'cannot remove or compress rotated audit logs', { path, error }),
        );
  return createBufferedSink(
    {
      time,
      deliver: (lines) => file.append(`${lines.join('\n')}\n`),
      format: auditLogFormat === 'legacy' ? legacyLine : undefined,
      lost: lost('log'),
    },
    deliveryLimits('log', options),
  );
}

function openWebhook(
  world: World,
  file: string,
  connectRemote: ConnectRemoteServer,
  options: AuditOptions,
  lost: ReportLoss,
): BufferedSink {
  const { auditWebhookInitialBackoff = defaults.auditWebhookInitialBackoff } = options;
  const deliver = createWebhookDelivery(
    { ...world, connectRemote },
    readWebhookKubeconfig(file),
    auditWebhookInitialBackoff,
  );
  return createBufferedSink({ time: world.time, deliver, lost: lost('webhook') }, deliveryLimits('webhook', options));
}
