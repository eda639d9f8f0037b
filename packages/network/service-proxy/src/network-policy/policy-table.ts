import { type Labels, splitObjectKey } from '@trireme/api-machinery';
import type { Namespace, Node, Pod } from '@trireme/schema/types/core/v1';
import type { NetworkPolicy } from '@trireme/schema/types/networking/v1';
import type { Family, RuleSet } from '../rule-set.ts';
import { createRuleTable, type RuleChange, type RuleTable } from '../rule-table.ts';
import { type AddressedPod, addressedPod } from './addressed-pod.ts';
import { type AllowedTraffic, allowedTraffic } from './allowed-traffic.ts';
import { dataPathIdentity, dataPathPod } from './data-path-access.ts';
import { forwardPart, localPodPart } from './policy-chains.ts';

/** Values by the key 'namespace/name', which can be listed for one namespace. */
class ByNamespace<T> {
  readonly #all = new Map<string, Map<string, T>>();

  get(key: string): T | undefined {
    return this.#all.get(splitObjectKey(key).namespace)?.get(key);
  }

  /** Undefined removes the value. */
  set(key: string, value: T | undefined): void {
    const { namespace } = splitObjectKey(key);
    const own = this.#all.get(namespace) ?? new Map<string, T>();
    if (value === undefined) own.delete(key);
    else own.set(key, value);
    if (own.size > 0) this.#all.set(namespace, own);
    else this.#all.delete(namespace);
  }

  in(namespace: string): ReadonlyMap<string, T> {
    return this.#all.get(namespace) ?? new Map();
  }

  /** The namespaces that have a value. */
  namespaces(): Iterable<string> {
    return this.#all.keys();
  }
}

export interface PolicyTableOptions {
  readonly nodeName: string;
  /** The range of this node's pods. Undefined until the node has one. */
  readonly podCidr?: string | undefined;
  /** Default ip. */
  readonly family?: Family | undefined;
}

export const networkPolicyTable = 'trireme-policies';

/** One direction of a policy that selects pods of this node. */
interface Enforced {
  /** The keys of these pods. */
  readonly targets: Set<string>;
  /** The keys of the pods that have elements in its sets. */
  readonly members: Set<string>;
}

/**
 * The table that enforces network policies for the pods of this node. Policies filter forwarded packets only, so a node always
 * reaches its own pods, and they reach the cluster's DNS on their node. The HTTP data path checks itself: see `dataPathAccess`.
 *
 * A changed pod is compared with the policies that select pods of this node. Other pods are looked at only when a policy changes or
 * gets its first pod here. All changes take effect together, at the next `takeChange`, so no state in between reaches the kernel.
 */
export class PolicyTable implements Pick<RuleTable, 'takeChange' | 'whole'> {
  readonly #options: PolicyTableOptions;
  readonly #family: Family;
  readonly #rules: RuleTable;
  readonly #namespaceLabels = new Map<string, Labels>();
  readonly #pods = new ByNamespace<AddressedPod>();
  readonly #policies = new ByNamespace<readonly AllowedTraffic[]>();
  readonly #enforced = new Map<AllowedTraffic, Enforced>();
  /** By the key of each pod of this node, the traffic of the policies that select it. */
  readonly #local = new Map<string, readonly AllowedTraffic[]>();
  /** The keys of isolated pods without an address. */
  readonly #starting = new Set<string>();
  /** The keys of the pods whose rules must be computed again. */
  readonly #changed = new Set<string>();

  constructor(options: PolicyTableOptions) {
    this.#options = options;
    this.#family = options.family ?? 'ip';
    this.#rules = createRuleTable({ family: this.#family, table: networkPolicyTable });
  }

  /** For the pods of all nodes. `key` is 'namespace/name'. Undefined removes the pod. */
  setPod(key: string, pod: Pod | undefined): void {
    this.#pods.set(key, pod && addressedPod(pod, this.#options.nodeName, this.#family));
    this.#changed.add(key);
  }

  /** The HTTP data path of each node counts as a pod. Undefined removes the node. */
  setNode(name: string, node: Node | undefined): void {
    // No pod has a colon in its name.
    const key = `${dataPathIdentity.namespace}/node:${name}`;
    this.#pods.set(key, node && dataPathPod(node, this.#family));
    this.#changed.add(key);
  }

  setNamespace(name: string, namespace: Namespace | undefined): void {
    if (namespace) this.#namespaceLabels.set(name, namespace.metadata.labels ?? {});
    else this.#namespaceLabels.delete(name);
    for (const key of this.#pods.in(name).keys()) this.#changed.add(key);
  }

  setPolicy(key: string, policy: NetworkPolicy | undefined): void {
    this.#policies.set(key, policy && allowedTraffic(policy, this.#family));
    const { namespace } = splitObjectKey(key);
    for (const pod of this.#local.keys()) if (splitObjectKey(pod).namespace === namespace) this.#changed.add(pod);
  }

  takeChange(): RuleChange | undefined {
    const before = new Set(this.#enforced.keys());
    for (const key of this.#changed) this.#isolate(key);
    // Remove the elements of old policies first: the sets of a changed policy keep their names.
    for (const [traffic, { targets, members }] of this.#enforced) {
      if (targets.size > 0) continue;
      for (const key of members) this.#rules.set(memberOwner(traffic, key), undefined);
      this.#enforced.delete(traffic);
    }
    for (const [traffic, enforced] of this.#enforced) {
      for (const key of before.has(traffic) ? this.#changed : this.#podsOf(traffic)) this.#list(traffic, enforced, key);
    }
    this.#changed.clear();
    this.#rules.set('', forwardPart(this.#family, this.#starting.size > 0 ? this.#options.podCidr : undefined));
    return this.#rules.takeChange();
  }

  /** The state at the last `takeChange`. */
  whole(): RuleSet {
    return this.#rules.whole();
  }

  /** Puts a pod of this node under the policies that select it. */
  #isolate(key: string): void {
    for (const traffic of this.#local.get(key) ?? []) this.#enforced.get(traffic)?.targets.delete(key);
    this.#starting.delete(key);
    const pod = this.#pods.get(key);
    if (!pod?.isLocal) {
      if (this.#local.delete(key)) this.#rules.set(key, undefined);
      return;
    }
    const isolating = [...this.#policies.in(pod.namespace).values()].flat().filter((each) => each.isolates(pod));
    for (const traffic of isolating) {
      const enforced = this.#enforced.get(traffic) ?? { targets: new Set(), members: new Set() };
      this.#enforced.set(traffic, enforced);
      enforced.targets.add(key);
    }
    if (isolating.length > 0 && pod.address === undefined) this.#starting.add(key);
    this.#local.set(key, isolating);
    this.#rules.set(key, localPodPart(pod, isolating));
  }

  /** Puts a pod of any node into the sets of a policy, or takes it out. */
  #list(traffic: AllowedTraffic, { members }: Enforced, key: string): void {
    const pod = this.#pods.get(key);
    const elements = pod ? traffic.elementsOf(pod, this.#namespaceLabels.get(pod.namespace)) : [];
    if (elements.length > 0) {
      members.add(key);
      this.#rules.set(memberOwner(traffic, key), { chains: [], sets: [], elements, udp: [] });
    } else if (members.delete(key)) this.#rules.set(memberOwner(traffic, key), undefined);
  }

  /** The keys of the pods in all namespaces that the sets of a policy may list. */
  *#podsOf(traffic: AllowedTraffic): Iterable<string> {
    for (const name of this.#pods.namespaces()) {
      if (traffic.looksAt(name, this.#namespaceLabels.get(name))) yield* this.#pods.in(name).keys();
    }
  }
}

const memberOwner = (traffic: AllowedTraffic, podKey: string): string => `${traffic.name} ${podKey}`;
