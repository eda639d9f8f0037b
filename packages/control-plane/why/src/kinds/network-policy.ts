import { formatLabelSelector, selectorOf } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { networkpolicies, pods } from '@trireme/schema/resources';
import type { NetworkPolicy } from '@trireme/schema/types/networking/v1';
import { admitsPort, isolationOf } from '@trireme/service-proxy';
import { type Finding, ok, waiting } from '../finding.ts';
import { nearLabels } from '../near-labels.ts';
import { admitsNobody, closedDns, ruleText, withoutPeers } from '../network/policies.ts';
import { list, type Reading } from '../reads.ts';
import { kubectlOn, present } from '../wording.ts';

export function* explainNetworkPolicy(policy: NetworkPolicy): Reading<Finding> {
  const { namespace } = policy.metadata;
  const { podSelector = {}, policyTypes = [], ingress, egress } = policy.spec;
  const labelSelector = selectorOf(podSelector).toString();
  const selected = yield* list(pods, { namespace, labelSelector });
  const command = kubectlOn(policy, 'edit');
  if (selected?.length === 0 && labelSelector) {
    return waiting(policy, 'SelectorMatchesNothing', `has no effect: no pod has ${formatLabelSelector(podSelector)}`, {
      details: yield* nearLabels(podSelector.matchLabels ?? {}, namespace),
      next: 'Correct spec.podSelector.',
      command,
    });
  }
  const [ignored] = present(
    ingress?.length && !policyTypes.includes('Ingress') ? 'Ingress' : false,
    egress?.length && !policyTypes.includes('Egress') ? 'Egress' : false,
  );
  if (ignored)
    return waiting(policy, 'RulesIgnored', `has ${ignored.toLowerCase()} rules without effect`, {
      next: `Add ${ignored} to spec.policyTypes.`,
      command,
    });
  const pod = selected?.find(({ spec }) => !spec.hostNetwork);
  if (!pod) return ok(policy, 'Applies', 'restricts no pod at present');
  const details: string[] = [];
  for (const direction of ['ingress', 'egress'] as const) {
    const { policies, rules } = isolationOf(pod, direction, [policy]);
    for (const rule of rules) if (yield* admitsNobody(rule)) return withoutPeers(rule, direction);
    if (policies.length > 0) details.push(`${direction} that it allows: ${rules.map(ruleText).join('; ') || 'none'}`);
  }
  const out = isolationOf(pod, 'egress', (yield* list(networkpolicies, { namespace })) ?? []);
  const closesDns = out.policies.length > 0 && !out.rules.some((rule) => admitsPort(rule, undefined, 53, 'UDP'));
  return ok(policy, 'Applies', `restricts ${counted(selected?.length ?? 0, 'pod')}`, {
    details: present(...details, closesDns && closedDns),
  });
}
