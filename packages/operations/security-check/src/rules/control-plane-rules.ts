import type { MemberFacts, PortFacts } from '../facts/security-facts.ts';
import {
  decide,
  designed,
  fail,
  ifFound,
  inapplicable,
  notApplicable,
  notMeasured,
  pass,
  type Rule,
  repeating,
} from '../rule.ts';
import { ifLogged, ofMembers } from './api-server-rules.ts';
import { holdersOf } from './holders-of.ts';
import { addressesOf, isLoopback } from './kubelet-rules.ts';

const unknownPort = notMeasured('the address of the port is not known on this machine');

const openListeners = ({ loopListeners = [] }: MemberFacts) =>
  loopListeners.filter(({ address }) => !isLoopback(address));

/** Scheduler and controllers run in one process. */
const closedLoops = ofMembers('1.3.7', 'The controllers listen on localhost only', {
  isRight: (member) =>
    member.loopListeners
      ? openListeners(member).length === 0
      : notMeasured('the process of scheduler and controllers does not run, or /proc cannot be read'),
  found: (member) => `scheduler and controllers listen on ${addressesOf(openListeners(member))}`,
  remedy: 'update the members, and remove options for Node.js that open ports',
});

/** Checks of the scheduler, the controllers, the store and the log. */
export const controlPlaneRules: readonly Rule[] = [
  ...designed('the controllers keep at most 12,500 ended pods', { '1.3.1': 'Ended pods are deleted' }),
  ...designed('scheduler and controllers have no endpoint for profiles', {
    '1.3.2': 'Nobody can profile the controllers',
    '1.4.1': 'Nobody can profile the scheduler',
  }),
  {
    id: '1.3.3',
    title: 'Each controller has its own account',
    judge: ({ objects }) =>
      ifFound(
        holdersOf(objects, [['*', ['*'], ['*']]])
          .filter(({ subject }) => subject === 'User system:kube-controller-manager')
          .map(({ binding }) => binding),
        (bindings) =>
          fail(
            `the user that all controllers share has all rights: ${bindings}`,
            'remove these rights, and update the members',
          ),
      ) ?? pass('the rights of system:kube-controller-manager'),
  },
  ...inapplicable('the members sign service account tokens', { '1.3.4': 'The controllers have the key for tokens' }),
  ...inapplicable("the members publish the cluster's CA", { '1.3.5': 'Pods can verify the API server' }),
  closedLoops,
  repeating(closedLoops, '1.4.2', 'The scheduler listens on localhost only'),

  usesTls('2.1', "The store's API is served over TLS", 'etcd'),
  needsCertificate('2.2', "The store's API asks for certificates", 'etcd'),
  ...designed('certificates are always signed by the cluster', {
    '2.3': 'The store signs no certificates for itself',
    '2.6': 'Members sign no certificates for themselves',
  }),
  usesTls('2.4', 'Members talk over TLS', 'peer'),
  needsCertificate('2.5', 'Members ask each other for certificates', 'peer'),
  ofMembers('2.7', 'Traffic between members has a CA of its own', {
    isRight: ({ hasPeerCa, peer }) => (peer === 'unknown' ? unknownPort : hasPeerCa),
    found: () => 'members trust the CA of API clients',
    remedy: 'create the cluster again with this version, and restore a backup',
  }),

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
    judge({ members }) {
      if (members.some(({ flags }) => flags?.['enable-bootstrap-token-auth'] === 'true'))
        return decide('the API accepts bootstrap tokens', 'give people credentials of their own');
      return members.every(({ flags }) => flags)
        ? notApplicable('bootstrap tokens are off, and join tokens are no API credentials')
        : notMeasured('a member does not answer');
    },
  },
  ...designed('a member without a policy file uses the built-in policy', { '3.2.1': 'There is an audit policy' }),
  ofMembers('3.2.2', 'The audit policy records changes and reads of Secrets', {
    isRight: (member) => ifLogged(member, member.audited?.change && member.audited.secretRead),
    found: ({ audited }) => `the audit log lacks ${audited?.change ? 'a read of a Secret' : 'a change'} by this check`,
    remedy: 'in --audit-policy-file, record at least the metadata of all changes and of all requests for Secrets',
  }),
];

type PortName = 'etcd' | 'peer';

function usesTls(id: string, title: string, name: PortName): Rule {
  return ofPort(id, title, name, ({ isTls }) => isTls, 'the port completes no TLS handshake');
}

/** A port without TLS also ends the connection of a TLS client. */
function needsCertificate(id: string, title: string, name: PortName): Rule {
  const isRight = ({ isTls, anonymous }: PortFacts): boolean => isTls && (anonymous === 'closed' || anonymous === 401);
  return ofPort(id, title, name, isRight, 'the port does not demand a certificate');
}

function ofPort(id: string, title: string, name: PortName, isRight: (port: PortFacts) => boolean, found: string): Rule {
  return ofMembers(id, title, {
    isRight({ [name]: port }) {
      if (port === 'not served') return notApplicable("the store's API is not served");
      if (port === 'unknown') return unknownPort;
      return port && isRight(port);
    },
    found: () => found,
    remedy: 'close this port, and update the member',
  });
}
