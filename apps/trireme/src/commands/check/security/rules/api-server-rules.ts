import type { MemberFacts, SecurityFacts } from '../facts/security-facts.ts';
import { decide, fail, inapplicable, notApplicable, pass, type Rule, unlessFound, type Verdict } from '../rule.ts';
import { kubeletCertificates } from './kubelet-rules.ts';

/** Encryption providers that the benchmark accepts, and aesgcm with keys that are used once, as KMS version 2 has them. */
const strongProviders = ['aescbc', 'kms', 'secretbox'];

/** Checks of the API server: by its answers where they show the setting, otherwise by /flagz. */
export const apiServerRules: readonly Rule[] = [
  {
    id: '1.2.1',
    title: 'Anonymous requests are refused',
    judge: (facts) =>
      eachMember(
        facts,
        ({ api }) => api && api.anonymous === 401,
        ({ api }) => `an anonymous request for /api gets ${api?.anonymous}`,
        'restrict anonymous requests to health checks with an AuthenticationConfiguration, or set --anonymous-auth=false',
      ),
  },
  {
    id: '1.2.2',
    title: 'Users have no static tokens',
    judge: (facts) =>
      eachFlag(facts, 'token-auth-file', (value) => value === undefined, 'remove --token-auth-file, and use OIDC'),
  },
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
      nodes.length === 0
        ? notApplicable('there are no nodes')
        : unlessFound(
            nodes.filter(({ configuration }) => !configuration).map(({ name }) => name),
            (names) => fail(`kubelets that refuse the API server: ${names}`, 'restart the agents of these nodes'),
          ),
  },
  {
    id: '1.2.5',
    title: 'The API server can verify kubelets',
    judge: (facts) => kubeletCertificates(facts),
  },
  {
    id: '1.2.6',
    title: 'Users without roles are refused',
    judge: ({ rights }) =>
      rights.strangersReadSecrets
        ? fail(
            'a user without roles may read Secrets',
            'delete the binding that allows it: kubectl get clusterrolebindings -o wide',
          )
        : pass(),
  },
  {
    id: '1.2.7',
    title: 'Nodes reach only their own objects',
    judge: ({ rights: { nodesReadThemselves } }) =>
      nodesReadThemselves === undefined
        ? notApplicable('there are no nodes')
        : nodesReadThemselves
          ? pass()
          : fail('the Node authorizer does not answer for nodes', 'run the members with the authorization mode Node'),
  },
  {
    id: '1.2.8',
    title: 'Roles decide about requests',
    judge: ({ rights }) =>
      rights.rolesApply ? pass() : fail('roles have no effect', 'run the members with the authorization mode RBAC'),
  },
  plugin('1.2.9', 'EventRateLimit', 'The rate of events is limited', 'with limits that suit your workloads'),
  {
    id: '1.2.10',
    title: 'No plugin admits everything',
    judge: (facts) =>
      eachFlag(
        facts,
        'enable-admission-plugins',
        (value) => !listed(value).includes('AlwaysAdmit'),
        'disable AlwaysAdmit',
      ),
  },
  plugin(
    '1.2.11',
    'AlwaysPullImages',
    'Pods cannot use private images of others',
    'if namespaces do not trust each other',
  ),
  requiredPlugin('1.2.12', 'ServiceAccount', 'Pods have service accounts'),
  requiredPlugin('1.2.13', 'NamespaceLifecycle', 'Namespaces that end accept no objects'),
  requiredPlugin('1.2.14', 'NodeRestriction', 'Nodes change only their own objects'),
  {
    id: '1.2.15',
    title: 'Nobody can profile the API server',
    judge: (facts) =>
      eachMember(
        facts,
        ({ profiling }) => (profiling === undefined ? undefined : profiling === 404),
        ({ profiling }) => `/debug/pprof/ answers ${profiling}`,
        'set --profiling=false',
      ),
  },
  {
    id: '1.2.16',
    title: 'Requests are recorded in an audit log',
    judge: (facts) =>
      eachMember(
        facts,
        ({ flags, isAudited }) => flags && Boolean(flags['audit-log-path']) && isAudited !== false,
        ({ flags }) =>
          flags?.['audit-log-path'] ? 'the audit log lacks a request of this check' : 'there is no audit log',
        'set --audit-log-path, and a policy that records changes',
      ),
  },
  atLeast('1.2.17', 'audit-log-maxage', 30, 'Audit logs are kept for 30 days'),
  atLeast('1.2.18', 'audit-log-maxbackup', 10, 'Ten old audit logs are kept'),
  atLeast('1.2.19', 'audit-log-maxsize', 100, 'An audit log has up to 100 MB'),
  {
    id: '1.2.20',
    title: 'Requests have a time limit',
    judge: (facts) =>
      eachFlag(facts, 'request-timeout', (value) => value !== undefined && value !== '0s', 'set --request-timeout=60s'),
  },
  {
    id: '1.2.21',
    title: 'Tokens end with their service account',
    judge: (facts) =>
      eachFlag(facts, 'service-account-lookup', (value) => value === 'true', 'set --service-account-lookup=true'),
  },
  {
    id: '1.2.22',
    title: 'Service account tokens have a key of their own',
    judge: (facts) => eachFlag(facts, 'service-account-issuer', Boolean, 'restore cluster-secrets.json of this member'),
  },
  ...inapplicable('the API server and its store are one process', {
    '1.2.23': 'The API server identifies itself to the store',
    '1.2.26': 'The API server verifies the store',
  }),
  {
    id: '1.2.24',
    title: 'The API is served over TLS',
    judge: (facts) =>
      eachMember(
        facts,
        ({ api }) => api && true,
        () => '',
        '',
      ),
  },
  {
    id: '1.2.25',
    title: 'Clients identify themselves by certificates of the cluster',
    // The check has read the flags with a client certificate, which proves that the server accepts one.
    judge: (facts) =>
      eachMember(
        facts,
        ({ flags }) => flags && true,
        () => '',
        '',
      ),
  },
  {
    id: '1.2.27',
    title: 'Secrets are encrypted in the store',
    judge: (facts) =>
      eachFlag(facts, 'encryption-provider-config', Boolean, 'remove the setting that turns encryption off'),
  },
  {
    id: '1.2.28',
    title: 'Stored Secrets are encrypted by a strong provider',
    judge({ storedSecrets }) {
      if (!storedSecrets) return notApplicable("the store's API is not served on this machine");
      const weak = storedSecrets.filter(
        (prefix) => !strongProviders.includes(/^k8s:enc:(\w+):/.exec(prefix)?.[1] ?? ''),
      );
      return unlessFound(
        weak.map((prefix) => (prefix.startsWith('k8s:enc:') ? prefix : 'no encryption')),
        (found) =>
          fail(
            `${weak.length} Secrets with ${found}`,
            'write them again: kubectl get secrets -A -o json | kubectl replace -f -',
          ),
      );
    },
  },
  {
    id: '1.2.29',
    title: 'The API accepts strong ciphers only',
    judge: (facts) =>
      eachMember(
        facts,
        ({ api }) => api && api.weakSuite === 'none',
        ({ api }) => `the API accepts ${api?.weakSuite}`,
        'set --tls-cipher-suites to suites with AES-GCM or ChaCha20',
      ),
  },
  {
    id: '1.2.30',
    title: 'Tokens of pods live for an hour',
    judge: (facts) =>
      eachFlag(
        facts,
        'service-account-extend-token-expiration',
        (value) => value === 'false',
        'set --service-account-extend-token-expiration=false',
      ),
  },
];

/** `isRight` returns undefined for a member that it cannot judge. */
export function eachMember(
  { members }: SecurityFacts,
  isRight: (member: MemberFacts) => boolean | undefined,
  found: (member: MemberFacts) => string,
  remedy: string,
): Verdict {
  const judged = members.map((member) => ({ member, right: isRight(member) }));
  const silent = judged.filter(({ right }) => right === undefined).map(({ member }) => member.name);
  if (silent.length > 0)
    return fail(`no answer from ${silent.join(', ')}`, 'check again when ./trireme status shows it as ready');
  return unlessFound(
    judged.filter(({ right }) => !right).map(({ member }) => `${found(member)} (${member.name})`),
    (list) => fail(list, remedy),
  );
}

function eachFlag(
  facts: SecurityFacts,
  flag: string,
  isRight: (value: string | undefined) => boolean,
  remedy: string,
): Verdict {
  const shown = ({ flags }: MemberFacts): string => `--${flag} is ${flags?.[flag] ?? 'not set'}`;
  return eachMember(facts, ({ flags }) => flags && isRight(flags[flag]), shown, remedy);
}

function listed(value = ''): readonly string[] {
  return value.replace(/[[\]]/g, '').split(/[, ]/);
}

function requiredPlugin(id: string, name: string, title: string): Rule {
  const remedy = `remove ${name} from --disable-admission-plugins`;
  return {
    id,
    title,
    judge: (facts) => eachFlag(facts, 'enable-admission-plugins', (value) => listed(value).includes(name), remedy),
  };
}

/** A rule for an admission plugin that restricts users. Whether to enable it is their decision. */
function plugin(id: string, name: string, title: string, when: string): Rule {
  return {
    id,
    title,
    judge: ({ members }) =>
      members.every(({ flags }) => listed(flags?.['enable-admission-plugins']).includes(name))
        ? pass()
        : decide(`the admission plugin ${name} is off`, `add --enable-admission-plugins ${name} ${when}`),
  };
}

function atLeast(id: string, flag: string, least: number, title: string): Rule {
  return {
    id,
    title,
    judge: (facts) => eachFlag(facts, flag, (value) => Number(value) >= least, `set --${flag}=${least}`),
  };
}
