/** The flags of kube-apiserver. */

import { mebibyte, row, type Section, secondMs } from './row.ts';

const trueOrFalse = ['true', 'false'] as const;
const versions = ['v1', 'v1beta1'] as const;
const count = { from: 0, to: 1_000_000 };

export const admission = {
  title: 'Admission',
  takers: ['server', 'up', 'envtest'],
  scope: 'shared',
  backup: 'always',
  rows: {
    'enable-admission-plugins <names>': row('plugins', 'plugins to run beside the default ones', { unordered: true }),
    'disable-admission-plugins <names>': row('plugins', 'default plugins not to run', { unordered: true }),
    'admission-control-config-file <file>': row('file', 'an AdmissionConfiguration, such as defaults for pod security'),
  },
} as const satisfies Section;

export const api = {
  title: 'API',
  takers: ['server', 'up'],
  scope: 'shared',
  backup: 'always',
  rows: {
    'runtime-config <pairs>': row(
      'text',
      'versions of the built-in API to serve or not, like api/beta=true,storage.k8s.io/v1beta1=false',
      { otherwise: 'the stable ones', unordered: true },
    ),
    'encryption-provider-config <file>': row('file', 'an EncryptionConfiguration: what the store encrypts, and how', {
      otherwise: "Secrets, with the cluster's own key",
    }),
  },
} as const satisfies Section;

export const flowControl = {
  title: 'Limits of requests',
  takers: ['server'],
  scope: 'machine',
  backup: 'always',
  rows: {
    'max-requests-inflight <n>': row(count, 'the most requests that read at the same time', { default: 200 }),
    'max-mutating-requests-inflight <n>': row(count, 'the most requests that write at the same time', { default: 100 }),
    'enable-priority-and-fairness <bool>': row(trueOrFalse, 'let priority levels share the sum of both, with queues', {
      default: 'true',
    }),
  },
} as const satisfies Section;

const cached = (help: string, time: string) => row('durationText', help, { default: time, scope: 'machine' });

export const access = {
  title: 'Authentication and authorization',
  takers: ['server', 'up', 'envtest'],
  scope: 'shared',
  backup: 'always',
  rows: {
    'anonymous-auth <bool>': row(trueOrFalse, 'accept requests without credentials', {
      otherwise: 'for health and version only',
    }),
    'authentication-config <file>': row('file', 'an AuthenticationConfiguration: issuers of tokens, anonymous access'),
    'enable-bootstrap-token-auth [bool]': row(trueOrFalse, 'accept bootstrap tokens', { default: 'false' }),
    'oidc-issuer-url <url>': row('text', 'the OpenID Connect provider of the users'),
    'oidc-client-id <id>': row('text', 'the audience of its tokens'),
    'oidc-ca-file <file>': row('file', 'the CA of the provider', { otherwise: "the system's" }),
    'oidc-username-claim <claim>': row('text', 'the claim with the user name', { default: 'sub' }),
    'oidc-username-prefix <text>': row('text', 'what to put before user names; - for nothing'),
    'oidc-groups-claim <claim>': row('text', 'the claim with the groups'),
    'oidc-groups-prefix <text>': row('text', 'what to put before groups'),
    'oidc-signing-algs <names>': row('algorithms', 'the accepted algorithms', { default: 'RS256', unordered: true }),
    'oidc-required-claim <pair>': row('claims', 'a claim and its value', { repeatable: true, unordered: true }),
    'authentication-token-webhook-config-file <file>': row('file', 'a kubeconfig of a server that knows tokens'),
    'authentication-token-webhook-version <v>': row(versions, 'its version of TokenReview', { default: 'v1beta1' }),
    'authentication-token-webhook-cache-ttl <duration>': cached('how long its answers last', '2m'),
    'requestheader-client-ca-file <file>': row('file', 'the CA of proxies that name users in headers'),
    'requestheader-allowed-names <names>': row('names', 'the common names of these proxies', { otherwise: 'any' }),
    'requestheader-username-headers <names>': row('names', 'headers with the user name, like X-Remote-User'),
    'requestheader-uid-headers <names>': row('names', 'headers with the uid, like X-Remote-Uid'),
    'requestheader-group-headers <names>': row('names', 'headers with groups, like X-Remote-Group'),
    'requestheader-extra-headers-prefix <names>': row('names', 'prefixes of further headers, like X-Remote-Extra-'),
    'authorization-config <file>': row('file', 'an AuthorizationConfiguration: a chain of authorizers'),
    'authorization-mode <names>': row('authorizers', 'the authorizers in their order', { default: 'Node,RBAC' }),
    'authorization-webhook-config-file <file>': row('file', 'a kubeconfig of a server that decides, for mode Webhook'),
    'authorization-webhook-version <v>': row(versions, 'its version of SubjectAccessReview', { default: 'v1beta1' }),
    'authorization-webhook-cache-authorized-ttl <duration>': cached('how long a yes lasts', '5m'),
    'authorization-webhook-cache-unauthorized-ttl <duration>': cached('how long a no lasts', '30s'),
  },
} as const satisfies Section;

/** The rows that the log and the webhook both have. */
function delivery<Backend extends string>(backend: Backend, events: number, waitMs: number, throttles: boolean) {
  const positive = { from: 1, to: 1_000_000 };
  const bytes = { from: 1, to: 2 ** 30 };
  const modes = ['batch', 'blocking', 'blocking-strict'] as const;
  const rows = {
    'mode <mode>': row(modes, `whether requests wait for the ${backend}`, { default: 'batch' }),
    'batch-buffer-size <n>': row(positive, 'events that may wait', { default: 10_000 }),
    'batch-max-size <n>': row({ from: 1, to: 100_000 }, 'events in one batch', { default: events }),
    'batch-max-wait <duration>': row('timeout', 'how long a batch waits', { default: waitMs }),
    'batch-throttle-enable [boolean]': row('boolean', 'limit the rate of batches', { default: throttles }),
    'batch-throttle-qps <n>': row('rate', 'batches in a second', { default: 10 }),
    'batch-throttle-burst <n>': row(positive, 'batches at once', { default: 15 }),
    'truncate-enabled [boolean]': row('boolean', 'limit the sizes', { default: false }),
    'truncate-max-batch-size <bytes>': row(bytes, 'the largest batch', { default: 10 * mebibyte }),
    'truncate-max-event-size <bytes>': row(bytes, 'the largest event', { default: 100 * 1024 }),
  };
  return Object.fromEntries(Object.entries(rows).map(([flag, each]) => [`audit-${backend}-${flag}`, each])) as {
    [Flag in keyof typeof rows as `audit-${Backend}-${Flag}`]: (typeof rows)[Flag];
  };
}

export const audit = {
  title: 'Audit log',
  takers: ['server', 'up'],
  scope: 'machine',
  backup: 'always',
  rows: {
    'audit-policy-file <file>': row('auditPolicy', 'which requests the audit log has', {
      otherwise: 'changes, and reads of Secrets',
    }),
    'audit-log-path <file>': row('output', 'the audit log; - is standard output', {
      otherwise: "logs/audit.log in the server's data directory",
      backup: 'file',
    }),
    'audit-log-maxage <days>': row(count, 'how long to keep rotated logs; 0: no limit', { default: 30 }),
    'audit-log-maxbackup <n>': row(count, 'rotated logs to keep; 0: all', { default: 10 }),
    'audit-log-maxsize <megabytes>': row(count, 'the size at which the log is rotated; 0: never', { default: 100 }),
    'audit-log-compress [boolean]': row('boolean', 'compress rotated logs', { default: true }),
    'audit-log-format <format>': row(['json', 'legacy'], 'the format of the log', { default: 'json' }),
    // Upstream's log blocks. Here a slow disk does not delay requests.
    ...delivery('log', 1000, 500, false),
    'audit-webhook-config-file <file>': row('file', 'a kubeconfig for a server that also gets the events'),
    'audit-webhook-initial-backoff <duration>': row('timeout', 'the first pause before a retry', {
      default: 10 * secondMs,
    }),
    ...delivery('webhook', 400, 30 * secondMs, true),
  },
} as const satisfies Section;
