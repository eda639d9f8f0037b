import { equalJson } from '@trireme/base';
import { customDnsMaps, parseCustomDns } from '@trireme/dns';
import { configmaps } from '@trireme/schema/resources';
import type { ConfigMap } from '@trireme/schema/types/core/v1';
import { createAction, deleteAction, eventAction, inOrder, updateAction } from '../actions.ts';
import { type Controller, nothing, type Plan, type View, watchOf } from '../controller.ts';

const { namespace, source: sourceName, applied: appliedName } = customDnsMaps;
/** The ConfigMap in which users of k3s extend CoreDNS. */
const k3sName = 'coredns-custom';
const maxProblems = 5;

/**
 * Checks the additions to cluster DNS, and copies valid ones to the ConfigMap that nodes read. So a node that starts while the
 * source has a mistake still gets the last good configuration. Keys are names of ConfigMaps.
 */
export function createClusterDnsController(): Controller {
  return {
    name: 'cluster-dns',
    reads: [configmaps],
    watches: [
      watchOf(configmaps, ({ metadata }) => {
        if (metadata.namespace !== namespace) return [];
        if (metadata.name === k3sName) return [k3sName];
        return metadata.name === sourceName || metadata.name === appliedName ? [sourceName] : [];
      }),
    ],
    reconcile: (name, view) => (name === k3sName ? warnOfK3sMap(view) : apply(view)),
  };
}

function warnOfK3sMap(view: View): Plan {
  const ignored = view.get(configmaps, k3sName, namespace);
  const message = `This ConfigMap has no effect: cluster DNS is not CoreDNS. Put hosts, zones and rewrites into ConfigMap ${namespace}/${sourceName}`;
  return ignored ? { actions: [eventAction(ignored, 'Warning', 'Ignored', message)] } : nothing;
}

function apply(view: View): Plan {
  const source = view.get(configmaps, sourceName, namespace);
  const applied = view.get(configmaps, appliedName, namespace);
  if (!source) return applied ? { actions: [deleteAction(configmaps, applied)] } : nothing;
  const { data = {}, binaryData = {} } = source;
  const problems = [
    ...parseCustomDns(data).problems,
    ...Object.keys(binaryData).map((key) => `key "${key}" is in binaryData: put it into data, as UTF-8`),
  ];
  if (problems.length > 0) {
    const message = `Cluster DNS keeps its last good configuration: ${problems.slice(0, maxProblems).join('; ')}`;
    return { actions: [eventAction(source, 'Warning', 'InvalidConfiguration', message)] };
  }
  if (applied && equalJson(applied.data ?? {}, data)) return nothing;
  const fresh: ConfigMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: appliedName, namespace }, data };
  return {
    actions: inOrder([
      applied ? updateAction(configmaps, { ...applied, data }) : createAction(configmaps, fresh),
      eventAction(source, 'Normal', 'Applied', 'Published this configuration to the DNS servers of the nodes'),
    ]),
  };
}
