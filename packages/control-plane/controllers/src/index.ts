/**
 * The cluster's controllers as pure functions: each takes a key and a view of the cluster, and returns a plan of writes.
 * `@trireme/controllers/host` runs them.
 *
 * @example
 * import { createControllers } from '@trireme/controllers';
 *
 * const controllers = createControllers({ rootCa: '-----BEGIN ...' });
 * for (const { name, reconcile } of controllers) console.log(name, reconcile('default/web', view, nowMs).actions.length);
 */
export { accountOf } from './accounts.ts';
export { after, createAction, eventAction, inOrder, targetOf, updateAction, updateStatusAction } from './actions.ts';
export { type Cloud, type CloudHook, type CloudMachine, type CloudRoute, cloudHookGroups } from './cloud/cloud.ts';
export {
  type Action,
  type ApiAnswer,
  type Controller,
  type Plan,
  type View,
  type Watch,
  watchOf,
  watchSelf,
} from './controller.ts';
export { localVolume } from './local-path/local-volume.ts';
export { createControllers, createOwnControllers } from './registry.ts';
export type { RootCaOptions } from './root-ca/root-ca.ts';
export type { LoadBalancerAddresses } from './service-load-balancer/reconcile.ts';
export { markDisrupted } from './taint-eviction/reconcile.ts';
