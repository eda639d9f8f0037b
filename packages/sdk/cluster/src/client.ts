/**
 * Controllers, client, informers, work queue and leader election for operators that are tested on a virtual clock. They take transport, time and
 * randomness as arguments. A cluster from code provides all three; for a real cluster they are in `@trireme/cluster/client/node`.
 *
 * @example
 * import { createApiClient, createInformerFactory, silentLogger } from '@trireme/cluster/client';
 * import { configmaps } from '@trireme/cluster/resources';
 *
 * const { transport, time, random } = cluster;
 * const client = createApiClient(transport, { time });
 * const informers = createInformerFactory({ client, time, random, logger: silentLogger });
 * informers.informer(configmaps).subscribe({ added: ({ metadata }) => console.log('saw', metadata.name) });
 */
export { isStatus, StatusError } from '@trireme/api-machinery';
export { CodedError } from '@trireme/base';
export {
  type ApiClient,
  createApiClient,
  createBackoff,
  createEventRecorder,
  createInformerFactory,
  createLeaderElector,
  createWorkQueue,
  type Informer,
  type InformerFactory,
  type LeaderElector,
  type MergePatch,
  referenceTo,
  type WorkQueue,
} from '@trireme/client';
export {
  type Action,
  type Controller,
  createAction,
  eventAction,
  inOrder,
  type Plan,
  targetOf,
  updateAction,
  updateStatusAction,
  type View,
  watchOf,
} from '@trireme/controllers';
export { type HttpTransport, type Logger, type Random, silentLogger, sleep, type Time } from '@trireme/ports';
export { formatJson } from '@trireme/schema';
export { type ControllerDefinition, defineController, type ReconcileContext } from './define-controller.ts';
export {
  type ControllerPorts,
  type RunningControllers,
  type StartControllersOptions,
  startControllers,
} from './start-controllers.ts';
