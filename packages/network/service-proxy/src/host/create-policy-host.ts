import { objectKey } from '@trireme/api-machinery';
import { equalJson, ipFamilyOf, splitRanges } from '@trireme/base';
import type { Informer, InformerFactory } from '@trireme/client';
import type { Logger, PacketFilter, Time } from '@trireme/ports';
import { isPodTerminal } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { namespaces, networkpolicies, nodes, pods } from '@trireme/schema/resources';
import type { Namespace, Node, Pod } from '@trireme/schema/types/core/v1';
import { nodeLinkAnnotation } from '../between-nodes/node-link.ts';
import { PolicyTable } from '../network-policy/policy-table.ts';
import { nftFamily } from '../rule-set.ts';
import { areInPlace, createRuleKeeper } from './rule-keeper.ts';
import { createSyncLoop } from './sync-loop.ts';

export interface PolicyHostDeps {
  readonly informers: InformerFactory;
  /** Lists the table `networkPolicyTable`. */
  readonly nft: PacketFilter;
  readonly time: Time;
  readonly logger: Logger;
}

export interface PolicyHostOptions {
  readonly nodeName: string;
  /** The ranges of this node's pods, one or one of each family. Policies apply to these families. */
  readonly podCidr: string;
  /** How often an idle host compares all its rules with those of the kernel. Default 300 000. */
  readonly resyncMs?: number | undefined;
}

/** Enforces network policies for the pods of a node. */
export interface PolicyHost {
  /** Resolves when the kernel has the rules of all current policies. Retries until then. */
  start(): Promise<void>;
  /** The rules stay. */
  stop(): Promise<void>;
}

/**
 * The minimum time between two changes of the rules. It is short, because a new pod has no network until its address is
 * in the rules.
 */
const minPauseMs = 20;

export function createPolicyHost(deps: PolicyHostDeps, options: PolicyHostOptions): PolicyHost {
  const { informers, nft, logger } = deps;
  const { nodeName, resyncMs = 300_000 } = options;
  const policies = informers.informer(networkpolicies);
  const conntrack = { forget: async () => undefined };
  const tables = splitRanges(options.podCidr).map((podCidr) => ({
    table: new PolicyTable({ nodeName, podCidr, family: nftFamily(ipFamilyOf(podCidr)) }),
    rules: createRuleKeeper({ nft, conntrack, logger, refused: () => undefined }),
  }));
  const unsubscribers: (() => void)[] = [];
  let isFollowingPods = false;

  const isIntact = (): Promise<boolean> => areInPlace(tables.map(({ rules }) => rules));
  const what = 'enforce network policies';
  const loop = createSyncLoop(deps, { minPauseMs, resyncMs, isIntact, what }, async (isResync) => {
    if (!isFollowingPods && policies.lister.list().length > 0) await followPods();
    for (const { table, rules } of tables) await rules.keepTable(table, isResync);
  });

  /** Pods are watched only once a policy exists, because the pods of a large cluster need much memory. */
  const followPods = async (): Promise<void> => {
    const [podInformer, namespaceInformer] = [informers.informer(pods), informers.informer(namespaces)];
    const nodeInformer = informers.informer(nodes);
    await Promise.all([podInformer.whenSynced(), namespaceInformer.whenSynced(), nodeInformer.whenSynced()]);
    isFollowingPods = true;
    follow(podInformer, podFacts, (table, key, pod) => table.setPod(key, pod));
    follow(nodeInformer, nodeFacts, (table, key, node) => table.setNode(key, node));
    follow(namespaceInformer, namespaceFacts, (table, key, namespace) => table.setNamespace(key, namespace));
  };

  const follow = <T extends ApiObject>(
    informer: Informer<T>,
    factsOf: (object: T) => unknown,
    set: (table: PolicyTable, key: string, object: T | undefined) => void,
  ): void => {
    const tell = (key: string, object: T | undefined): void => {
      for (const { table } of tables) set(table, key, object);
      loop.request();
    };
    const stop = informer.subscribe({
      added: (object) => tell(objectKey(object), object),
      deleted: (object) => tell(objectKey(object), undefined),
      updated(object, old) {
        if (!equalJson(factsOf(object), factsOf(old))) tell(objectKey(object), object);
      },
    });
    unsubscribers.push(stop);
  };

  return {
    async start() {
      await policies.whenSynced();
      follow(
        policies,
        ({ spec }) => spec,
        (table, key, policy) => table.setPolicy(key, policy),
      );
      loop.request();
      await loop.whenDone();
    },
    async stop() {
      for (const unsubscribe of unsubscribers.splice(0)) unsubscribe();
      await loop.stop();
    },
  };
}

/** The fields that rules depend on. Most updates of a pod change none of them. */
export function podFacts(pod: Pod): unknown {
  const { metadata, spec, status } = pod;
  return [metadata.uid, metadata.labels, spec.nodeName, status?.podIP, status?.podIPs, isPodTerminal(pod)];
}

export function nodeFacts({ metadata, spec, status }: Node): unknown {
  return [spec?.podCIDR, spec?.podCIDRs, status?.addresses, metadata.annotations?.[nodeLinkAnnotation]];
}

function namespaceFacts({ metadata }: Namespace): unknown {
  return metadata.labels;
}
