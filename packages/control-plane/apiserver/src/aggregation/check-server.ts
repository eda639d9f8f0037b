import { goQuote, isStatus, setCondition, timeText } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import { apiservices, endpointslices, services } from '@trireme/schema/resources';
import type { APIService, APIServiceCondition } from '@trireme/schema/types/apiregistration/v1';
import type { Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { bootstrapContext } from '../bootstrap/bootstrap.ts';
import type { ServerCore } from '../server-core.ts';
import type { ObjectStore } from '../store/object-store.ts';
import { explainFailure } from '../webhook/call-failures.ts';
import { readServerDocuments } from './read-server-documents.ts';
import type { RemoteService } from './remote-group-version.ts';
import { remotePath, serviceOf } from './remote-group-version.ts';
import type { RemoteGroup, RemoteGroups } from './remote-groups.ts';

/** Why a Service cannot answer, with upstream's reason and message for the condition of an APIService. */
interface ServiceProblem {
  readonly reason: string;
  readonly message: string;
}

type CheckDeps = Pick<ServerCore, 'catalogue' | 'registry' | 'store' | 'time'>;

/**
 * Checks the server of an APIService, learns its resources and writes the condition Available. Rejects if the server does
 * not answer, so that the caller soon tries again.
 */
export async function checkServer(
  core: CheckDeps,
  groups: RemoteGroups,
  { apiService, documents }: RemoteGroup,
): Promise<void> {
  const { name = '' } = apiService.metadata;
  const { spec } = apiService;
  const service = serviceOf(spec);
  if (!service) return;
  const problem = serviceProblem(core.store, service);
  if (problem) {
    await writeAvailable(core, name, { status: 'False', ...problem });
    return;
  }
  const groupVersion = { group: spec.group ?? '', version: spec.version ?? '' };
  try {
    groups.learn(name, await readServerDocuments(core.time, groups.connect(apiService), groupVersion, documents));
  } catch (error) {
    const found = core.store.cached(services, service.namespace, service.name)?.object as Service | undefined;
    const { clusterIP, externalName } = found?.spec ?? {};
    const url = `https://${externalName || clusterIP}:${service.port}${remotePath(groupVersion)}`;
    const message = `failing or missing response from ${url}: Get ${goQuote(url)}: ${explainFailure(error)}`;
    await writeAvailable(core, name, { status: 'False', reason: 'FailedDiscoveryCheck', message });
    throw new Error(message, { cause: error });
  }
  await writeAvailable(core, name, { status: 'True', reason: 'Passed', message: 'all checks passed' });
}

async function writeAvailable(
  { catalogue, registry, time }: CheckDeps,
  name: string,
  found: Omit<APIServiceCondition, 'type'>,
): Promise<void> {
  const kind = catalogue.find(apiservices);
  if (!kind) return;
  const change = (current: ApiObject): ApiObject => {
    const { status } = current as APIService;
    const conditions = setCondition(status?.conditions, { type: 'Available', ...found }, timeText(time.now()));
    return { ...current, status: { ...status, conditions } } as ApiObject;
  };
  const target = { kind, namespace: '', name, subresource: 'status', context: bootstrapContext(), trusted: true };
  try {
    await registry.update({ ...target, change });
  } catch (error) {
    // Deleted during the check.
    if (!isStatus(error, 'NotFound')) throw error;
  }
}

/** Checks whether a Service has ready endpoints for a port. Undefined if it has. */
function serviceProblem(store: ObjectStore, { namespace, name, port }: RemoteService): ServiceProblem | undefined {
  const service = store.cached(services, namespace, name)?.object as Service | undefined;
  const place = `service/${name} in "${namespace}"`;
  if (!service) return { reason: 'ServiceNotFound', message: `${place} is not present` };
  const { type = 'ClusterIP', ports = [] } = service.spec;
  if (type !== 'ClusterIP') return undefined;
  const found = ports.find((each) => each.port === port);
  if (!found) return { reason: 'ServicePortError', message: `${place} is not listening on port ${port}` };
  const slices = slicesOf(store, namespace, name);
  if (slices.length === 0) return { reason: 'EndpointsNotFound', message: `cannot find endpointslices for ${place}` };
  const portName = found.name ?? '';
  const isReady = slices.some(
    ({ endpoints = [], ports: own = [] }) =>
      endpoints.some(({ conditions }) => conditions?.ready !== false) &&
      own.some((each) => (each.name ?? '') === portName && each.port !== undefined),
  );
  if (isReady) return undefined;
  const message = `endpointslices for ${place} have no addresses with port name "${portName}"`;
  return { reason: 'MissingEndpoints', message };
}

function slicesOf({ feed }: ObjectStore, namespace: string, service: string): readonly EndpointSlice[] {
  const cache = feed.cache(endpointslices);
  const slices = cache.list(`${cache.prefix}${namespace}/`).map(({ object }) => object as EndpointSlice);
  return slices.filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === service);
}
