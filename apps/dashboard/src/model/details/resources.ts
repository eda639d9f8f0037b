import { addResources, formatQuantity, quantityAsNumber, type Resources, validResources } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { claimNamesOf, heldRequests, isPodTerminal, podLimits } from '@trireme/rules/pods';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type {
  LimitRange,
  Namespace,
  Node,
  PersistentVolumeClaim,
  Pod,
  ResourceQuota,
} from '@trireme/schema/types/core/v1';
import type { ResourceSlice } from '@trireme/schema/types/resource/v1';
import { healthOf } from '../health.ts';
import {
  type Description,
  fold,
  general,
  lines,
  link,
  linkTo,
  lookup,
  state,
  table,
  type Value,
  words,
} from './value.ts';

export const podTable = (pods: readonly Pod[]): Value =>
  table(
    pods.map((pod) => ({ Pod: linkTo(pod), Node: link('Node', pod.spec.nodeName), State: state(healthOf(pod)) })),
  ) ?? 'No pod';

function shareOf(name: string, used: Resources, available: Resources): Value {
  const [part, whole] = [used.get(name), available.get(name)];
  if (!part || !whole?.nanos) return part && formatQuantity(part);
  const percent = Math.floor((100 * quantityAsNumber(part)) / quantityAsNumber(whole));
  return { type: 'share', text: formatQuantity(part), percent };
}

function allocationOf(all: readonly Pod[], allocatable: Resources): Value {
  const pods = all
    .filter((pod) => !isPodTerminal(pod))
    .map((pod) => ({ pod, requests: heldRequests(pod), limits: podLimits(pod) }));
  const none = validResources({ cpu: '0', memory: '0' });
  const count = validResources({ pods: `${pods.length}` });
  const requests = [...pods.map((each) => each.requests), count].reduce(addResources, none);
  const limits = pods.map((each) => each.limits).reduce(addResources, none);
  const totals = [...requests.keys()].map((name) => ({
    Resource: name,
    Requests: shareOf(name, requests, allocatable),
    Limits: shareOf(name, limits, allocatable),
    Allocatable: shareOf(name, allocatable, new Map()),
  }));
  const byPod = pods.map(({ pod, requests, limits }) => ({
    Pod: words([linkTo(pod), `in ${pod.metadata.namespace}`]),
    'CPU request': shareOf('cpu', requests, allocatable),
    'CPU limit': shareOf('cpu', limits, allocatable),
    'Memory request': shareOf('memory', requests, allocatable),
    'Memory limit': shareOf('memory', limits, allocatable),
  }));
  return lines([table(totals), fold('For each pod', table(byPod))]);
}

export function describeNode({ status: { nodeInfo, images, ...status } = {}, ...node }: Node): Description {
  const { name } = node.metadata;
  const onNode = { fieldSelector: `spec.nodeName=${name}` };
  const ownLease = { namespace: 'kube-node-lease', fieldSelector: `metadata.name=${name}` };
  const sections = {
    Resources: lookup<Pod>(['pods'], onNode, (pods) => allocationOf(pods, validResources(status.allocatable))),
    Devices: lookup<ResourceSlice>(['resourceslices.resource.k8s.io'], onNode, (slices) =>
      table(
        slices.map((slice) => ({
          Slice: linkTo(slice),
          Driver: slice.spec.driver,
          Pool: slice.spec.pool.name,
          Devices: general(slice.spec.devices?.length),
        })),
      ),
    ),
    System: lines([general(nodeInfo), fold('Images', general(images))]),
    Lease: lookup<Lease>(['leases.coordination.k8s.io'], ownLease, ([lease]) => general(lease?.spec)),
  };
  return { sections, rest: { ...node, status } };
}

export function describeClaim(claim: PersistentVolumeClaim): Description {
  const { name, namespace } = claim.metadata;
  const users = lookup<Pod>(['pods'], { namespace }, (pods) =>
    podTable(pods.filter((pod) => claimNamesOf(pod).includes(name))),
  );
  return { sections: { 'Used by': users }, rest: claim };
}

const quotaRows = ({ spec, status }: ResourceQuota) =>
  Object.entries(spec?.hard ?? {}).map(([name, amount]) => ({
    Resource: name,
    Used: shareOf(name, validResources(status?.used), validResources(spec?.hard)) ?? 'Unknown',
    Limit: amount,
  }));

export const describeQuota = (quota: ResourceQuota): Description => ({
  sections: { Use: table(quotaRows(quota)) },
  rest: quota,
});

const limitRows = ({ spec }: LimitRange) =>
  (spec?.limits ?? []).flatMap(({ type, ...bounds }) =>
    [...new Set(Object.values(bounds).flatMap((amounts) => Object.keys(amounts ?? {})))].map((name) => ({
      Resource: `${name} of a ${type}`,
      Min: getOwn(bounds.min ?? {}, name),
      Max: getOwn(bounds.max ?? {}, name),
      'Default request': getOwn(bounds.defaultRequest ?? {}, name),
      'Default limit': getOwn(bounds.default ?? {}, name),
      'Max ratio': getOwn(bounds.maxLimitRequestRatio ?? {}, name),
    })),
  );

export const describeLimits = (range: LimitRange): Description => ({
  sections: { Limits: table(limitRows(range)) },
  rest: { ...range, spec: undefined },
});

export function describeNamespace(namespace: Namespace): Description {
  const query = { namespace: namespace.metadata.name };
  const sections = {
    Quotas: lookup<ResourceQuota>(
      ['resourcequotas'],
      query,
      (quotas) =>
        lines(
          quotas.flatMap((quota) => [
            linkTo(quota),
            general({ ...quota.spec, hard: undefined }),
            table(quotaRows(quota)),
          ]),
        ) ?? 'None',
    ),
    Limits: lookup<LimitRange>(['limitranges'], query, (ranges) => table(ranges.flatMap(limitRows)) ?? 'None'),
  };
  return { sections, rest: namespace };
}
