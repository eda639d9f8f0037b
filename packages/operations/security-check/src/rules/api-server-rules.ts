import type { MemberFacts } from '../facts/security-facts.ts';
import {
  decide,
  designed,
  eachPart,
  fail,
  ifAnswered,
  ifFound,
  inapplicable,
  notApplicable,
  notMeasured,
  type PartTest,
  pass,
  passFor,
  type Rule,
  repeating,
  type Verdict,
} from '../rule.ts';
import { kubeletCertificates } from './kubelet-rules.ts';

/** Encryption providers that the benchmark accepts, and aesgcm with keys that are used once, as KMS version 2 has them. */
const strongProviders = ['aescbc', 'kms', 'secretbox'];

export const withoutAlwaysAllow = 'remove AlwaysAllow from --authorization-mode or --authorization-config';

/** Checks of the API server: by its answers where they show the setting, otherwise by /flagz. */
export const apiServerRules: readonly Rule[] = [
  ofMembers('1.2.1', 'Anonymous requests are refused', {
    isRight: ({ api }) => api && api.anonymous === 401,
    found: ({ api }) => `an anonymous request for /api gets ${api?.anonymous}`,
    remedy:
      'restrict anonymous requests to health checks with an AuthenticationConfiguration, or set --anonymous-auth=false',
  }),
  ...designed('the API server reads no file of tokens', { '1.2.2': 'Users have no static tokens' }),
  plugin(
    '1.2.3',
    'DenyServiceExternalIPs',
    'Services cannot claim external addresses',
    'if no Service needs externalIPs',
  ),
  {
    id: '1.2.4',
    title: 'The API server identifies itself to kubelets',
    judge: ({ nodes }) =>
      eachPart(nodes, 'node', {
        isRight: ({ configuration, port }) => configuration !== undefined || (port && false),
        found: () => 'the API server cannot read from the kubelet',
        remedy: 'restart the agents of these nodes',
      }),
  },
  repeating(kubeletCertificates, '1.2.5', 'The API server can verify kubelets'),
  {
    id: '1.2.6',
    title: 'Users without roles are refused',
    judge({ rights, members }) {
      if (members.flatMap(authorizersOf).includes('AlwaysAllow'))
        return fail('every request is allowed', withoutAlwaysAllow);
      return rights.strangersReadSecrets
        ? fail(
            'a user without roles may read Secrets',
            'delete the binding that allows it: kubectl get clusterrolebindings -o wide',
          )
        : pass('an access review');
    },
  },
  {
    id: '1.2.7',
    title: 'Nodes reach only their own objects',
    judge({ rights: { node } }) {
      if (!node) return notApplicable('there are no nodes');
      if (node.readsOtherSecrets)
        return fail(
          'a node may read Secrets that its pods do not use',
          'remove the binding or authorizer that allows it to system:nodes',
        );
      return node.readsItself
        ? pass('access reviews')
        : fail('the Node authorizer does not answer for nodes', 'add Node to --authorization-mode');
    },
  },
  {
    id: '1.2.8',
    title: 'Roles decide about requests',
    judge: ({ rights, members }) =>
      eachPart(members, 'member', {
        isRight: (member) =>
          member.flags &&
          rights.rolesApply &&
          authorizersOf(member).includes('RBAC') &&
          !authorizersOf(member).includes('AlwaysAllow'),
        found: (member) => `roles have no effect with the authorizers ${authorizersOf(member).join()}`,
        remedy: 'set --authorization-mode=Node,RBAC',
      }),
  },
  plugin('1.2.9', 'EventRateLimit', 'The rate of events is limited', 'with limits that suit your workloads'),
  ...designed('there is no plugin AlwaysAdmit', { '1.2.10': 'No plugin admits everything' }),
  plugin(
    '1.2.11',
    'AlwaysPullImages',
    'Pods cannot use private images of others',
    'if namespaces do not trust each other',
  ),
  requiredPlugin('1.2.12', 'ServiceAccount', 'Pods have service accounts'),
  requiredPlugin('1.2.13', 'NamespaceLifecycle', 'Namespaces that end accept no objects'),
  requiredPlugin('1.2.14', 'NodeRestriction', 'Nodes change only their own objects'),
  ofMembers('1.2.15', 'Nobody can profile the API server', {
    isRight: ({ profiling }) => ifAnswered(profiling, (status) => status === 404),
    found: ({ profiling }) => `/debug/pprof/ answers ${profiling}`,
    remedy: 'update the members',
  }),
  ofMembers('1.2.16', 'Requests are recorded in an audit log', {
    isRight: (member) => ifLogged(member, member.audited?.change),
    found: () => 'the audit log lacks a change by this check',
    remedy: 'give --audit-log-path a file, and --audit-policy-file a policy that records changes',
  }),
  atLeast('1.2.17', 'audit-log-maxage', 30, 'Audit logs are kept for 30 days'),
  atLeast('1.2.18', 'audit-log-maxbackup', 10, 'Ten old audit logs are kept'),
  atLeast('1.2.19', 'audit-log-maxsize', 100, 'An audit log holds 100 MB before it is rotated'),
  ...designed('requests that are not watches or connections have a fixed time limit', {
    '1.2.20': 'Requests have a time limit',
  }),
  ...designed('the API server looks up the account of every token', {
    '1.2.21': 'Tokens are revoked with their service account',
  }),
  ofMembers('1.2.22', 'Service account tokens have a key of their own', {
    isRight: ({ hasTokenKey }) => hasTokenKey,
    found: () => 'the member publishes no key for tokens, or the key of a certificate',
    remedy: './trireme certificate rotate-service-account-key',
  }),
  ...inapplicable('the API server and its store are one process', {
    '1.2.23': 'The API server identifies itself to the store',
    '1.2.26': 'The API server verifies the store',
  }),
  ofMembers('1.2.24', 'The API is served over TLS', {
    isRight: ({ api }) => api?.isTls,
    found: () => 'the port completes no TLS handshake',
    remedy: 'check what listens on the port of the member',
  }),
  ofMembers('1.2.25', 'Clients identify themselves by certificates of the cluster', {
    // The flags were read with a certificate of the cluster, so the server accepts those.
    isRight: ({ flags, api, foreignClient }) =>
      api?.anonymous === 200
        ? notMeasured('anonymous clients may read /api, so the answer does not show whether a certificate was accepted')
        : flags && ifAnswered(foreignClient, (status) => status !== 200),
    found: () => 'the API accepts a certificate of another CA',
    remedy: 'update the members',
  }),
  ofMembers('1.2.27', 'Secrets are encrypted in the store', {
    isRight: ({ secretsProvider }) =>
      secretsProvider === 'unknown'
        ? notMeasured('the state of the encryption, or its configuration file, cannot be read')
        : ifAnswered(secretsProvider, (provider) => provider !== 'identity'),
    found: () => 'new Secrets are stored in plain text',
    remedy:
      'see ./trireme encryption status; in --encryption-provider-config, the first provider for secrets must not be identity',
  }),
  {
    id: '1.2.28',
    title: 'Stored Secrets are encrypted by a strong provider',
    judge({ storedSecrets }) {
      if (!storedSecrets) return notMeasured('the member does not report how Secrets are stored');
      const counts = Object.entries(storedSecrets).filter(([, count]) => count > 0);
      const weak = counts.filter(([provider]) => !strongProviders.includes(provider));
      return (
        ifFound(
          weak.map(([provider, count]) => `${count} with ${provider === 'identity' ? 'no encryption' : provider}`),
          (found) =>
            fail(
              `Secrets: ${found}`,
              'put a strong provider first in --encryption-provider-config, and run ./trireme encryption rewrite',
            ),
        ) ??
        passFor(
          counts.reduce((sum, [, count]) => sum + count, 0),
          'Secret',
        )
      );
    },
  },
  ofMembers('1.2.29', 'The API accepts strong ciphers only', {
    isRight: ({ api }) => api?.isTls && api.weakSuite === 'none',
    found: ({ api }) => `the API accepts ${api?.isTls ? api.weakSuite : 'no TLS'}`,
    remedy: 'update the members',
  }),
  ...designed('the API server never extends the life of a token', { '1.2.30': 'Tokens of pods live for an hour' }),
];

export function ofMembers(id: string, title: string, test: PartTest<MemberFacts>): Rule {
  return { id, title, judge: ({ members }) => eachPart(members, 'member', test) };
}

export function authorizersOf({ flags }: MemberFacts): readonly string[] {
  return listed(flags?.['authorization-mode']);
}

/** `answer`, if the member answers and writes its audit log to a file. */
export function ifLogged({ flags }: MemberFacts, answer: boolean | undefined): boolean | Verdict | undefined {
  if (!flags) return undefined;
  return flags['audit-log-path'] === '-' ? notMeasured('the audit log goes to standard output') : answer;
}

function listed(value = ''): readonly string[] {
  return value.replace(/[[\]]/g, '').split(/[, ]/);
}

function hasPlugin({ flags }: MemberFacts, name: string): boolean | undefined {
  return flags && listed(flags['enable-admission-plugins']).includes(name);
}

function requiredPlugin(id: string, name: string, title: string): Rule {
  return ofMembers(id, title, {
    isRight: (member) => hasPlugin(member, name),
    found: () => `the admission plugin ${name} is off`,
    remedy: `remove ${name} from --disable-admission-plugins`,
  });
}

/** A rule for an admission plugin that restricts users. Whether to enable it is their decision. */
function plugin(id: string, name: string, title: string, when: string): Rule {
  const { judge } = requiredPlugin(id, name, title);
  return {
    id,
    title,
    judge: (facts) =>
      facts.members.some((member) => hasPlugin(member, name) === false)
        ? decide(`the admission plugin ${name} is off`, `add --enable-admission-plugins ${name} ${when}`)
        : judge(facts),
  };
}

/** 0 means no limit. */
function atLeast(id: string, flag: string, least: number, title: string): Rule {
  return ofMembers(id, title, {
    isRight: (member) => ifLogged(member, member.flags?.[flag] === '0' || Number(member.flags?.[flag]) >= least),
    found: ({ flags }) => `--${flag} is ${flags?.[flag] ?? 'not set'}`,
    remedy: `set --${flag}=${least}`,
  });
}
