import { objectKey, splitObjectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type { Informer } from '@trireme/client';
import type { Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { healthChecks, type ServiceHealthCheck } from '../health-checks.ts';
import type { RuleTable } from '../rule-table.ts';
import { type NodeRulesInput, setBaseRules, setServiceRules } from '../service-rules.ts';
import { followServiceSlices } from './service-slices.ts';

/** Computes rules and health checks again only for the Services that have changed. */
export interface ServiceTables {
  /** Brings the table of each IP family up to date. Each call must name the same tables. */
  update(tables: readonly { readonly table: RuleTable; readonly node: NodeRulesInput }[]): void;
  /** As of the last update. */
  healthChecks(): readonly ServiceHealthCheck[];
  /** By 'namespace/service'. */
  slicesOf(service: string): readonly EndpointSlice[];
  stop(): void;
}

/** Without `servesServices`, the tables get only the rules that do not depend on Services. */
export function followServiceTables(
  services: Informer<Service>,
  endpointSlices: Informer<EndpointSlice>,
  nodeName: string,
  servesServices = true,
): ServiceTables {
  const changed = new Set<string>();
  const checks = new Map<string, ServiceHealthCheck>();
  const touch = (service: Service): void => void changed.add(objectKey(service));
  const unsubscribe = services.subscribe({ added: touch, updated: touch, deleted: touch });
  const slices = followServiceSlices(endpointSlices, () => undefined);
  /** The facts of the node that can change and that the rules of each Service depend on. */
  let lastPlace: unknown;
  return {
    update(tables) {
      const place = tables.map(({ node }) => [node.zone ?? '', node.podCidr ?? '', node.externalAddresses ?? []]);
      if (!equalJson(place, lastPlace)) services.lister.list().forEach(touch);
      lastPlace = place;
      for (const { table, node } of tables) setBaseRules(table, node);
      for (const key of slices.takeChanged()) changed.add(key);
      for (const key of servesServices ? changed : []) {
        const { namespace, name } = splitObjectKey(key);
        const [service, own] = [services.lister.get(name, namespace), slices.of(key)];
        for (const { table, node } of tables) {
          if (service) setServiceRules(table, service, own, node);
          else table.set(key, undefined);
        }
        const [check] = service ? healthChecks([service], own, nodeName) : [];
        if (check) checks.set(key, check);
        else checks.delete(key);
      }
      changed.clear();
    },
    healthChecks: () => [...checks.values()],
    slicesOf: slices.of,
    stop() {
      unsubscribe();
      slices.stop();
    },
  };
}
