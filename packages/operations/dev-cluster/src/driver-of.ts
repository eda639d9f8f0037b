import type { ClusterSpec } from './cluster-spec.ts';
import { createContainerDriver } from './containers/container-driver.ts';
import { createDirectDriver } from './direct-driver.ts';
import type { Home } from './home.ts';
import type { NodeDriver } from './node-driver.ts';

/** Undefined for simulated nodes, which are only their agents. */
export function driverOf(home: Home, spec: ClusterSpec): NodeDriver | undefined {
  if (spec.runtime === 'simulated') return undefined;
  return spec.driver ? createContainerDriver(home, spec) : createDirectDriver(home, spec);
}
