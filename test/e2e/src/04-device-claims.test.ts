import { dirname, join } from 'node:path';
import { createGrpcCodec } from '@trireme/adapter-grpc';
import { type GrpcServer, serveGrpc } from '@trireme/adapter-grpc/testing';
import { eventually, waitLimit } from '@trireme/programs';
import type { Node } from '@trireme/schema/types/core/v1';
import { afterAll, describe, expect, it } from 'vitest';
import { getJson, mustKubectl } from './run.ts';

const apiVersion = 'resource.k8s.io/v1';
const name = 'widgets.example.com';
const calls: string[] = [];
const servers: GrpcServer[] = [];

const registration = `syntax = "proto3"; package pluginregistration;
service Registration { rpc GetInfo(Empty) returns (Info); rpc NotifyRegistrationStatus(Status) returns (Empty); }
message Empty {}
message Info { string type = 1; string name = 2; string endpoint = 3; repeated string versions = 4; }
message Status { bool registered = 1; string error = 2; }`;

const plugin = `syntax = "proto3"; package k8s.io.kubelet.pkg.apis.dra.v1;
service DRAPlugin { rpc NodePrepareResources(Claims) returns (Answers); rpc NodeUnprepareResources(Claims) returns (Answers); }
message Claims { repeated Claim claims = 1; }
message Claim { string uid = 2; }
message Answers { map<string, Answer> claims = 1; }
message Answer { repeated Device devices = 1; }
message Device { string pool = 2; string name = 3; }`;

/** Starts a driver beside the node. It names no CDI device, which containerd 1.6 could not give to a container. */
async function startDriver(node: Node): Promise<void> {
  // The kubelet's directories are side by side, and it leaves hidden sockets alone.
  const directory = join(
    dirname(node.metadata.annotations?.['trireme.dev/volumes-directory'] ?? ''),
    'plugins_registry',
  );
  const endpoint = join(directory, '.widgets.sock');
  const answer = (call: string, content: object) => (request: Record<string, unknown>) => {
    calls.push(call);
    return { claims: Object.fromEntries((request.claims as { uid: string }[]).map(({ uid }) => [uid, content])) };
  };
  const DRAPlugin = {
    NodePrepareResources: answer('prepare', { devices: [{ pool: 'p', name: 'w0' }] }),
    NodeUnprepareResources: answer('unprepare', {}),
  };
  servers.push(await serveGrpc(endpoint, await createGrpcCodec(plugin), { DRAPlugin }));
  const Registration = {
    GetInfo: () => ({ type: 'DRAPlugin', name, endpoint, versions: ['v1.DRAPlugin'] }),
    NotifyRegistrationStatus: ({ error }: Record<string, unknown>) => {
      calls.push(String(error || 'registered'));
      return {};
    },
  };
  servers.push(await serveGrpc(join(directory, 'widgets.sock'), await createGrpcCodec(registration), { Registration }));
}

const objects = (nodeName: string) => [
  { apiVersion, kind: 'DeviceClass', metadata: { name }, spec: {} },
  {
    apiVersion,
    kind: 'ResourceSlice',
    metadata: { name },
    spec: {
      driver: name,
      nodeName,
      pool: { name: 'p', generation: 1, resourceSliceCount: 1 },
      devices: [{ name: 'w0' }],
    },
  },
  {
    apiVersion,
    kind: 'ResourceClaimTemplate',
    metadata: { name },
    spec: { spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: name } }] } } },
  },
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'widget-user' },
    spec: {
      terminationGracePeriodSeconds: 1,
      resourceClaims: [{ name: 'widget', resourceClaimTemplateName: name }],
      containers: [
        { name: 'c', image: 'busybox:1.36', command: ['sleep', '3600'], resources: { claims: [{ name: 'widget' }] } },
      ],
    },
  },
];

describe.skipIf(process.env.E2E_SKIP)('device claims', () => {
  afterAll(async () => {
    for (const server of servers) await server.stop();
  });

  it('has a driver prepare the device of a pod, and take it back before the pod is gone', async () => {
    const [node] = (await getJson<{ items: Node[] }>('nodes')).items as [Node];
    await startDriver(node);
    await eventually('the registration', async () => calls[0]);
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects(node.metadata.name) });
    await mustKubectl(['apply', '-f', '-'], { input });
    await mustKubectl(['wait', '--for=condition=Ready', 'pod/widget-user', waitLimit]);
    const path = '{.status.containerStatuses[0].allocatedResourcesStatus[0].resources[0].resourceID}';
    expect(await mustKubectl(['get', 'pod/widget-user', '-o', `jsonpath=${path}`])).toBe(`${name}/p/w0`);
    await mustKubectl(['delete', '--ignore-not-found', '-f', '-'], { input });
    expect(calls).toEqual(['registered', 'prepare', 'unprepare']);
  });
});
