import { StatusError, statusErrors } from '@trireme/api-machinery';
import { emptyBytes, fromUtf8, isJsonObject, type JsonObject, messageOf, utf8 } from '@trireme/base';
import { errorOfResponse } from '@trireme/client';
import { type HttpHandler, type HttpRequest, type Peer, readBody } from '@trireme/ports';
import type { SimulatedRuntime } from '@trireme/simulated-runtime';
import type { Cluster } from '../../compose-cluster.ts';
import { splitPath } from '../../simulation/api-request.ts';
import { answerOfError } from '../../simulation/faults/fault-effects.ts';
import { createFaultyHandler } from '../../simulation/faults/faulty-handler.ts';
import { actions, type Controlled, notFound } from './actions.ts';
import { createFaultSwitch } from './fault-switch.ts';

const group = 'test.trireme.dev';
/** Has the form of an API group, so that the clients for custom resources can call it too. */
const root = `/apis/${group}/v1/`;
const bodyLimitBytes = 1 << 16;

/** The API of a test cluster with its control endpoint. Only clusters in one process have it: it is no part of the API server. */
export function withControlEndpoint(cluster: Cluster<SimulatedRuntime>, skip = cluster.sleep): HttpHandler {
  const { handler, transport, time } = cluster;
  const faults = createFaultSwitch();
  const api = createFaultyHandler({ handler, transport, time, ...faults });
  return async (request, peer) => {
    if (!request.path.startsWith(root)) return await api(request, peer);
    try {
      await requireAdministrator(handler, request, peer);
      const result = await perform({ cluster, faults, skip }, request);
      const body = { apiVersion: `${group}/v1`, kind: 'Result', metadata: {}, ...result };
      // The Python client reads the answer of a POST only with this status.
      return { status: 201, headers: { 'content-type': 'application/json' }, body: utf8(JSON.stringify(body)) };
    } catch (error) {
      if (error instanceof StatusError) return answerOfError(error);
      throw error;
    }
  };
}

async function perform(controlled: Controlled, request: HttpRequest): Promise<object | undefined> {
  const { path, query } = splitPath(request.path);
  const name = path.slice(root.length);
  const action = actions.get(name);
  if (!action) throw notFound(`there is no action "${name}". The actions are ${[...actions.keys()].join(', ')}.`);
  if (request.method !== 'POST') throw statusErrors.methodNotSupported({ group, resource: name }, request.method);
  if (query.has('dryRun')) throw statusErrors.badRequest('actions have no dry run.');
  return await action(controlled, await fieldsOf(request));
}

async function fieldsOf(request: HttpRequest): Promise<JsonObject> {
  const bytes = await readBody(request.body, bodyLimitBytes);
  if (!bytes) throw statusErrors.requestEntityTooLarge(`limit is ${bodyLimitBytes}`);
  try {
    const value: unknown = JSON.parse(fromUtf8(bytes));
    if (isJsonObject(value)) return value;
  } catch (error) {
    throw statusErrors.badRequest(`the body must be a JSON object: ${messageOf(error)}`);
  }
  throw statusErrors.badRequest('the body must be a JSON object.');
}

/** Asks the API whether the caller may do everything. The group system:masters needs no answer, so it can start a dead member. */
async function requireAdministrator(handler: HttpHandler, request: HttpRequest, peer: Peer): Promise<void> {
  const { headers, headerValues } = request;
  const impersonates = Object.keys(headers).some((name) => name.startsWith('impersonate-'));
  if (peer.certificate?.organizations.includes('system:masters') && !impersonates) return;
  const { 'content-length': _length, 'accept-encoding': _encoding, ...identity } = headers;
  const review = {
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    headers: { ...identity, 'content-type': 'application/json', accept: 'application/json' },
    headerValues,
    body: utf8(JSON.stringify({ spec: { resourceAttributes: { verb: '*', group: '*', resource: '*' } } })),
  };
  const response = await handler(review, peer);
  const answer = (await readBody(response.body, bodyLimitBytes)) ?? emptyBytes;
  if (response.status !== 201 && response.status !== 403) throw errorOfResponse(response.status, answer, review);
  if (response.status === 403 || JSON.parse(fromUtf8(answer)).status?.allowed !== true)
    throw statusErrors.forbidden({ group, resource: 'actions' }, '', 'only administrators may control a test cluster');
}
