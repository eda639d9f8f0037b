import type { KubeletSettings, Listener, NodeFacts, SecurityFacts } from '../facts/security-facts.ts';
import {
  byDesign,
  decide,
  designed,
  eachPart,
  ifAnswered,
  inapplicable,
  notApplicable,
  notMeasured,
  type PartTest,
  type Rule,
  repeating,
  type Verdict,
} from '../rule.ts';

const noContainers = notApplicable('simulated nodes run no containers and no proxy');
const elsewhere = notMeasured('a node runs on another machine or in another directory, or /proc cannot be read');

export const kubeletCertificates = ofNodes('4.2.9', 'Kubelets have certificates of the cluster', {
  isRight: ({ isVerified }) => isVerified,
  found: () => 'its certificate has expired or is of another CA',
  remedy: 'restart the agent with --join and --token-file, so that it gets a new certificate',
});

const servingRenewal = renewal(
  '4.2.11',
  'Kubelets renew their serving certificates',
  ({ port }) => port && !port.isOverdue,
);

/** Checks of kubelets and service proxies. */
export const kubeletRules: readonly Rule[] = [
  ofNodes('4.2.1', 'Kubelets refuse anonymous requests', {
    isRight: ({ port }) => port && port.anonymous === 401,
    found: ({ port }) => `an anonymous request gets ${port?.anonymous}`,
    remedy: 'update the agent',
  }),
  ofNodes('4.2.2', 'Kubelets ask the API server for the rights of clients', {
    isRight: ({ withoutRights }) =>
      withoutRights === 'no certificate'
        ? notMeasured("the check uses the scheduler's certificate, and this machine has none")
        : ifAnswered(withoutRights, (status) => status === 403),
    found: ({ withoutRights }) => `the scheduler has no default right to a kubelet's pods, but gets ${withoutRights}`,
    remedy:
      'remove the binding or authorizer that allows it nodes/proxy or nodes/pods; kubelets keep an answer for five minutes',
  }),
  ofNodes('4.2.3', 'Kubelets know the CA of their clients', {
    isRight: ({ foreignClient }) => ifAnswered(foreignClient, (status) => status === 401 || status === 'closed'),
    found: ({ foreignClient }) => `a certificate of another CA gets ${foreignClient}`,
    remedy: 'update the agent',
  }),
  ofNodes('4.2.4', 'Kubelets have no port without authentication', {
    isRight: (node) => {
      if (node.local?.agentListeners) return otherPorts(node).length === 0;
      return node.isSimulated ? notMeasured('the agent of a simulated node does not record its process id') : elsewhere;
    },
    found: (node) => `the agent also listens on ${addressesOf(otherPorts(node))}`,
    remedy: 'update the agent, and remove options for Node.js that open ports',
  }),
  setting(
    '4.2.5',
    'Idle exec, attach and port-forward connections end',
    ({ streamingConnectionIdleTimeout: timeout }) => /[1-9]/.test(timeout ?? ''),
    { found: 'they never end', remedy: 'start the agent with --streaming-connection-idle-timeout=4h' },
  ),
  ...inapplicable('the service proxy uses nftables, in tables of its own', {
    '4.2.6': 'Kubelets keep the chains of iptables',
  }),
  ...inapplicable('a name belongs to the first machine that joined with it', {
    '4.2.7': 'Nodes have the names of their machines',
  }),
  ...designed('kubelets record every event, and combine repeated ones', { '4.2.8': 'Kubelets record enough events' }),
  kubeletCertificates,
  renewal('4.2.10', 'Kubelets renew their client certificates', ({ local }) => local?.isClientOverdue !== true),
  servingRenewal,
  repeating(servingRenewal, '1.3.6', 'Serving certificates of kubelets are renewed'),
  ofNodes('4.2.12', 'Kubelets accept strong ciphers only', {
    isRight: ({ port }) => port?.isTls && port.weakSuite === 'none',
    found: ({ port }) => `accepts ${port?.isTls ? port.weakSuite : 'no TLS'}`,
    remedy: 'update the agent',
  }),
  setting('4.2.13', 'The processes of a pod are limited', ({ podPidsLimit = -1 }) => podPidsLimit > 0, {
    found: 'pods can use all process ids',
    remedy: 'start the cluster or agent with --pod-max-pids=4096',
  }),
  setting('4.2.14', 'Containers have a seccomp profile by default', ({ seccompDefault }) => seccompDefault === true, {
    found: 'containers run unconfined',
    remedy: 'remove --seccomp-default=false',
  }),
  {
    id: '4.2.15',
    title: 'Only cluster addresses reach kubelets',
    judge: ({ nodes }) =>
      nodes.length === 0
        ? notApplicable('there are no nodes')
        : decide(
            'kubelets identify every client, and do not filter addresses',
            'allow port 10250 only from members, in the firewall of the machine or with IPAddressAllow of systemd',
          ),
  },
  ofNodes('4.3.1', 'Metrics of service proxies are local', {
    isRight(node) {
      if (node.isSimulated) return noContainers;
      return node.local?.proxyListeners ? openMetrics(node).length === 0 : elsewhere;
    },
    found: (node) => `the proxy serves metrics at ${addressesOf(openMetrics(node))}`,
    remedy: 'update the agent',
  }),
  {
    id: '5.3.1',
    title: 'The network supports NetworkPolicies',
    judge: (facts) =>
      unlessWrong(facts, 'the proxy of each node enforces them; the check sends no traffic between pods', {
        isRight({ isSimulated, leavesPolicies, local }) {
          if (isSimulated) return noContainers;
          return leavesPolicies
            ? notMeasured('with --network-policies off, that depends on your network plugin')
            : local?.hasProxy !== false;
        },
        found: () => 'the proxy that enforces them does not run',
        remedy: 'see ./trireme status, and the log of the proxy',
      }),
  },
];

export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

export function addressesOf(listeners: readonly Listener[]): string {
  return listeners.map(({ address, port }) => `${address}:${port}`).join(', ');
}

function otherPorts({ local, kubeletPort }: NodeFacts): readonly Listener[] {
  return (local?.agentListeners ?? []).filter(({ port }) => port !== kubeletPort);
}

function openMetrics({ local }: NodeFacts): readonly Listener[] {
  return (local?.proxyListeners ?? []).filter(({ port, address }) => port === 10_249 && !isLoopback(address));
}

function ofNodes(id: string, title: string, test: PartTest<NodeFacts>): Rule {
  return { id, title, judge: ({ nodes }) => eachPart(nodes, 'node', test) };
}

/** For a test that can show a failure, but cannot show that the mechanism works. */
function unlessWrong({ nodes }: SecurityFacts, design: string, test: PartTest<NodeFacts>): Verdict {
  const verdict = eachPart(nodes, 'node', test);
  return verdict.result === 'pass' ? byDesign(design) : verdict;
}

/** A young certificate says nothing about its renewal, but an overdue one does. */
function renewal(id: string, title: string, isRight: PartTest<NodeFacts>['isRight']): Rule {
  const test = {
    isRight,
    found: () => 'its certificate is overdue for renewal',
    remedy: 'look for "cannot renew" in the log of the agent',
  };
  return {
    id,
    title,
    judge: (facts) => unlessWrong(facts, 'agents renew a certificate after four fifths of its life', test),
  };
}

/** A rule for an option of the agent that acts on containers. */
function setting(
  id: string,
  title: string,
  isRight: (settings: KubeletSettings) => boolean,
  { found, remedy }: { readonly found: string; readonly remedy: string },
): Rule {
  return ofNodes(id, title, {
    isRight: ({ configuration, isSimulated }) =>
      configuration && isRight(configuration) && (isSimulated ? noContainers : true),
    found: () => found,
    remedy,
  });
}
