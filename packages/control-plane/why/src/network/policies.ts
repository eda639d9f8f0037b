import { formatLabelSelector, selectorOf } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import { namespaces, networkpolicies, pods } from '@trireme/schema/resources';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import type { NetworkPolicyPeer } from '@trireme/schema/types/networking/v1';
import {
  admitsPort,
  type Connection,
  type ConnectionEnd,
  connectionDenials,
  type Denial,
  isolationOf,
  type PolicyRule,
} from '@trireme/service-proxy';
import { distinct, type Finding, failing, waiting } from '../finding.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { kubectlOn, labelsText, listed, listedNames, present, titleOf } from '../wording.ts';
import { backendsOf, samplesOf } from './endpoints.ts';

/** The policies that deny a connection. Undefined if an input of the verdict cannot be read. */
export function* deniedConnection(
  from: Pod,
  to: ConnectionEnd,
  { port, protocol }: Pick<Connection, 'port' | 'protocol'>,
): Reading<readonly Finding[] | undefined> {
  const lists = [];
  for (const namespace of new Set([from.metadata.namespace, to.pod?.metadata.namespace ?? from.metadata.namespace]))
    lists.push(yield* list(networkpolicies, { namespace }));
  const policies = lists.flatMap((each) => each ?? []);
  if (policies.length === 0) return lists.includes(undefined) ? undefined : [];
  const [source, target] = [yield* withLabels({ pod: from, address: from.status?.podIP }), yield* withLabels(to)];
  if (!source || !target) return undefined;
  const at = port === undefined ? '' : ` at port ${port}/${protocol}`;
  const far = (pod: Pod): string => `${titleOf(pod)} in ${pod.metadata.namespace}`;
  const denials = connectionDenials({ from: source, to: target, port, protocol }, policies).map((denial) =>
    denial.direction === 'egress'
      ? deniedBy(denial, from, `${to.pod ? far(to.pod) : (to.address ?? 'addresses outside the cluster')}${at}`, to.pod)
      : deniedBy(denial, to.pod ?? from, `${far(from)}${at}`, from),
  );
  return denials.length === 0 && lists.includes(undefined) ? undefined : denials;
}

function* withLabels(end: ConnectionEnd): Reading<ConnectionEnd | undefined> {
  if (!end.pod) return end;
  const namespace = yield* get(namespaces, end.pod.metadata.namespace ?? '');
  return typeof namespace === 'object' ? { ...end, namespaceLabels: namespace.metadata.labels ?? {} } : undefined;
}

/** The policies select `pod`. `other` describes the other end of the connection. */
export function deniedBy(
  { direction, policies, rules, isByPort }: Denial,
  pod: Pod,
  other: string,
  peer?: Pod,
): Finding {
  // Prefer a policy with rules, because its author probably wrote it to allow this connection.
  const policy = rules[0]?.policy ?? policies[0] ?? pod;
  const message =
    direction === 'egress'
      ? `allows no egress from ${titleOf(pod)} to ${other}`
      : `allows no ingress to ${titleOf(pod)} from ${other}`;
  return failing(policy, 'DeniedByPolicy', message, {
    details: present(
      policies.length > 1 && `policies that select the pod: ${listedNames(policies)}`,
      rules.length === 0 && `it has no ${direction} rule, so it denies all ${direction}`,
      ...rules.slice(0, 4).map((rule) => `allowed: ${ruleText(rule)}`),
      rules.length > 0 &&
        !isByPort &&
        peer &&
        `${titleOf(peer)} has the labels: ${labelsText(peer.metadata.labels) || 'none'}`,
    ),
    next: isByPort
      ? 'Add the port to the rule. Policies name the port of the pod, not that of its Service.'
      : `Add an ${direction} rule for this connection.`,
    command: kubectlOn(policy, 'edit'),
  });
}

export function ruleText({ peers, ports, policy }: PolicyRule): string {
  const at = ports.map(
    ({ port = 'any', endPort, protocol = 'TCP' }) => `${port}${endPort ? `-${endPort}` : ''}/${protocol}`,
  );
  const who = peers.map((peer) => peerText(peer, policy.metadata.namespace));
  return `${who.join('; ') || 'everything'}${at.length > 0 ? ` at ${listed(at)}` : ''}`;
}

function peerText({ ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer, own: string | undefined): string {
  if (ipBlock) return `${ipBlock.cidr}${ipBlock.except?.length ? ` except ${listed(ipBlock.except)}` : ''}`;
  const chosen = (noun: string, selector: typeof podSelector = {}): string =>
    selectorOf(selector).toString() ? `${noun} with ${formatLabelSelector(selector)}` : `all ${noun}`;
  return `${chosen('pods', podSelector)} in ${namespaceSelector ? chosen('namespaces', namespaceSelector) : own}`;
}

/** True if the rule's peers are known to select no pod. */
export function* admitsNobody({ peers, policy }: PolicyRule): Reading<boolean> {
  for (const { ipBlock, podSelector = {}, namespaceSelector } of peers) {
    if (ipBlock) return false;
    const found = namespaceSelector
      ? yield* list(namespaces, { labelSelector: selectorOf(namespaceSelector).toString() })
      : (yield* list(pods, {
          namespace: policy.metadata.namespace,
          labelSelector: selectorOf(podSelector).toString(),
        }))?.filter((pod) => !isPodTerminal(pod));
    if (found?.length !== 0) return false;
  }
  return peers.length > 0;
}

export interface ServiceAccess {
  /** The policies that leave a port of the Service without any client. */
  readonly causes: readonly Finding[];
  /** The clients that policies admit, if they do not admit all. */
  readonly notes: readonly string[];
}

export function* accessTo(service: Service): Reading<ServiceAccess> {
  const policies = (yield* list(networkpolicies, { namespace: service.metadata.namespace })) ?? [];
  const notes = new Set<string>();
  const causes = yield* collect(policies.length > 0 ? (service.spec?.ports ?? []) : [], function* (servicePort) {
    return yield* collect(samplesOf(yield* backendsOf(service, servicePort)), function* ({ pod, port }) {
      const isolation = pod && isolationOf(pod, 'ingress', policies);
      if (!pod || !isolation?.policies.length) return [];
      const { protocol = 'TCP' } = servicePort;
      const open = isolation.rules.filter((rule) => admitsPort(rule, pod, port, protocol));
      const [first] = open;
      if (!first) {
        const denial = { ...isolation, direction: 'ingress', isByPort: isolation.rules.length > 0 } as const;
        return [deniedBy(denial, pod, `any client at port ${port}/${protocol}`)];
      }
      const live = yield* collect(open, function* (rule) {
        return (yield* admitsNobody(rule)) ? [] : [rule];
      });
      if (live.length === 0) return [withoutPeers(first, 'ingress')];
      if (live.every(({ peers }) => peers.length > 0))
        for (const rule of live) notes.add(`${titleOf(rule.policy)} admits: ${ruleText(rule)}`);
      return [];
    });
  });
  return { causes: distinct(causes), notes: [...notes].slice(0, 4) };
}

/** The finding is only 'waiting', because the rule can select pods that run periodically. */
export function withoutPeers(rule: PolicyRule, direction: string): Finding {
  return waiting(rule.policy, 'PeersMatchNothing', `has an ${direction} rule whose peers do not exist`, {
    details: [`allowed: ${ruleText(rule)}`],
    next: 'Correct the selectors, or label the pods or the namespace. A podSelector alone means pods in the namespace of the policy.',
    command: kubectlOn(rule.policy, 'edit'),
  });
}

/** Returns a line of details if policies restrict the pod's egress. No status reports the connections that a policy blocks. */
export function* egressNote(pod: Pod): Reading<readonly string[]> {
  const { policies, rules } = isolationOf(
    pod,
    'egress',
    (yield* list(networkpolicies, { namespace: pod.metadata.namespace })) ?? [],
  );
  if (policies.length === 0 || rules.some(({ peers, ports }) => peers.length + ports.length === 0)) return [];
  const hasDns = rules.some((rule) => admitsPort(rule, undefined, 53, 'UDP'));
  return present(
    `${listed(policies.map(titleOf))} ${rules.length === 0 ? 'denies all egress' : `allows egress only to: ${listed(rules.map(ruleText), 3)}`}`,
    !hasDns && closedDns,
  );
}

export const closedDns =
  "no rule allows port 53/UDP: Trireme's DNS answers all the same, that of other clusters does not";
