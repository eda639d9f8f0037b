import type { PortFacts, SecurityFacts } from '../facts/security-facts.ts';
import { decide, fail, inapplicable, notApplicable, pass, type Rule, unlessFound, type Verdict } from '../rule.ts';
import { eachMember } from './api-server-rules.ts';
import { isLoopback } from './kubelet-rules.ts';

/** Checks of the scheduler, the controllers, the store and the log. */
export const controlPlaneRules: readonly Rule[] = [
  ...inapplicable('the controllers keep at most 12,500 ended pods', { '1.3.1': 'Ended pods are deleted' }),
  { id: '1.3.2', title: 'Nobody can profile the controllers', judge: (facts) => closedLoops(facts) },
  {
    id: '1.3.3',
    title: 'Each controller has its own account',
    judge({ objects }) {
      const all = objects.clusterRoles.filter(({ rules }) =>
        rules?.some(({ apiGroups, resources, verbs }) =>
          [apiGroups, resources, verbs].every((names) => names?.includes('*')),
        ),
      );
      const shared = all.find(({ metadata }) => metadata.name === 'system:kube-controller-manager');
      return shared ? fail('all controllers are one user with all rights', 'update the members') : pass();
    },
  },
  ...inapplicable('the members sign service account tokens', { '1.3.4': 'The controllers have the key for tokens' }),
  ...inapplicable("the members publish the cluster's authority", { '1.3.5': 'Pods can verify the API server' }),
  {
    id: '1.3.6',
    title: 'Serving certificates of kubelets are renewed',
    judge: ({ nodes }) =>
      nodes.length === 0
        ? notApplicable('there are no nodes')
        : unlessFound(
            nodes.filter(({ configuration }) => !configuration?.serverTLSBootstrap).map(({ name }) => name),
            (names) => fail(`certificates end after a year: ${names}`, 'update the agent'),
          ),
  },
  { id: '1.3.7', title: 'The controllers listen on localhost only', judge: (facts) => closedLoops(facts) },
  { id: '1.4.1', title: 'Nobody can profile the scheduler', judge: (facts) => closedLoops(facts) },
  { id: '1.4.2', title: 'The scheduler listens on localhost only', judge: (facts) => closedLoops(facts) },

  { id: '2.1', title: "The store's API is served over TLS", judge: (facts) => closedPort(facts, 'etcd') },
  { id: '2.2', title: "The store's API asks for certificates", judge: (facts) => closedPort(facts, 'etcd') },
  ...inapplicable('certificates are always signed by the cluster', {
    '2.3': 'The store signs no certificates for itself',
    '2.6': 'Members sign no certificates for themselves',
  }),
  { id: '2.4', title: 'Members talk over TLS', judge: (facts) => closedPort(facts, 'peer') },
  { id: '2.5', title: 'Members ask each other for certificates', judge: (facts) => closedPort(facts, 'peer') },
  {
    id: '2.7',
    title: 'The store has an authority of its own',
    judge: (facts) =>
      eachMember(
        facts,
        ({ hasPeerAuthority }) => hasPeerAuthority,
        () => 'members trust the authority of API clients',
        'create the cluster again with this version, and restore a backup',
      ),
  },

  {
    id: '3.1.1',
    title: 'People do not use client certificates',
    judge: () =>
      decide(
        'certificates cannot be revoked before they end',
        'let people sign in with OIDC, and keep admin.kubeconfig for emergencies',
      ),
  },
  {
    id: '3.1.2',
    title: 'People do not use service account tokens',
    judge: () => decide('the API cannot tell who uses a token', 'give people credentials of their own'),
  },
  {
    id: '3.1.3',
    title: 'People do not use bootstrap tokens',
    judge: ({ members }) =>
      members.some(({ flags }) => flags?.['enable-bootstrap-token-auth'] === 'true')
        ? decide('the API accepts bootstrap tokens', 'give people credentials of their own')
        : notApplicable('bootstrap tokens are off, and join tokens are no API credentials'),
  },
  {
    id: '3.2.1',
    title: 'There is an audit policy',
    judge: (facts) =>
      eachMember(
        facts,
        ({ flags }) => flags && Boolean(flags['audit-policy-file']),
        () => 'there is no audit policy',
        'set --audit-policy-file',
      ),
  },
  {
    id: '3.2.2',
    title: 'The audit policy records changes',
    judge: (facts) =>
      eachMember(
        facts,
        ({ flags, isAudited }) => flags && isAudited !== false && Boolean(flags['audit-policy-file']),
        () => 'the audit log lacks a change by this check',
        'record at least the metadata of all requests that change objects',
      ),
  },
];

/** Scheduler and controllers run in one process. */
function closedLoops({ listeners }: SecurityFacts): Verdict {
  const open = listeners.filter(({ process, address }) => process === 'controllers' && !isLoopback(address));
  return unlessFound(
    open.map(({ address, port }) => `${address}:${port}`),
    (found) => fail(`scheduler and controllers listen on ${found}`, 'update the members'),
  );
}

function closedPort({ members }: SecurityFacts, name: 'etcd' | 'peer'): Verdict {
  const ports = members.flatMap((member): readonly [string, PortFacts][] => {
    const port = member[name];
    return port ? [[member.name, port]] : [];
  });
  if (ports.length === 0) return notApplicable('no such port is known on this machine');
  return unlessFound(
    ports.filter(([, { anonymous }]) => anonymous !== 'closed' && anonymous !== 401).map(([member]) => member),
    (names) =>
      fail(`clients without a certificate get answers from ${names}`, 'close this port, and update the member'),
  );
}
