/**
 * Typed client, discovery, informers, work queue, leader election and event recording for any Kubernetes API. Transport and
 * clock are passed in.
 *
 * @example
 * import { createApiClient, createInformerFactory } from '@trireme/client';
 * import { silentLogger } from '@trireme/ports';
 * import { pods } from '@trireme/schema/resources';
 *
 * const client = createApiClient(transport, { time });
 * const informers = createInformerFactory({ client, time, random, logger: silentLogger });
 * const informer = informers.informer(pods);
 * await informer.whenSynced();
 * informer.subscribe({ added: (pod) => console.log('saw', pod.metadata.name) });
 * console.log(informer.lister.list('default').length, 'pods in default');
 */

export type {
  ApiClient,
  ClientDeps,
  MergePatch,
  ResourceClient,
  Target,
  WatchEvent,
  WatchOptions,
} from './api-client.ts';
export { createBackoff } from './backoff.ts';
export { actingAs, createApiClient, decodingWith } from './create-api-client.ts';
export {
  createDiscovery,
  type DiscoveredResource,
  type Discovery,
  type DiscoveryDocument,
  findResource,
} from './discovery.ts';
export { createEventRecorder, type EventRecorder, referenceTo } from './event-recorder.ts';
export type { Informer, InformerFactory, InformerHandler, Lister } from './informer.ts';
export { createInformerFactory } from './informer-factory.ts';
export { createLeaderElector, type LeaderElector } from './leader-election.ts';
export { createLeanDecoder } from './lean-objects.ts';
export { objectPath } from './object-path.ts';
export { isRefusal, type JsonRequest, requestJson, requestText } from './request-json.ts';
export { createRequestMetrics } from './request-metrics.ts';
export { resourcePath, withQuery } from './resource-path.ts';
export { errorOfResponse } from './response-status.ts';
export { createWorkQueue, type WorkQueue, type WorkQueueObserver, type WorkQueueOptions } from './work-queue.ts';
export { createWorkQueueMetrics } from './work-queue-metrics.ts';
