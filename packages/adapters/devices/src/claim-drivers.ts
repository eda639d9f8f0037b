import {
  createGrpcChannel,
  createGrpcCodec,
  type GrpcChannel,
  grpcCodes,
  grpcErrorText,
  hasGrpcCode,
} from '@trireme/adapter-grpc';
import type {
  CancelSignal,
  ClaimDriver,
  ClaimDrivers,
  ClaimIdentity,
  DeviceHealthReport,
  PreparedDevice,
} from '@trireme/ports';

/** The DRA plugin API, with the names and numbers of Kubernetes. `v1` and `v1beta1` have the same messages. */
const claimProto = (version: string): string => `syntax = "proto3";
package k8s.io.kubelet.pkg.apis.dra.${version};

service DRAPlugin {
  rpc NodePrepareResources(Claims) returns (Prepared);
  rpc NodeUnprepareResources(Claims) returns (Unprepared);
  // No driver has this method. Its refusal shows that the driver runs.
  rpc Probe(Claims) returns (Unprepared);
}

message Claims { repeated Claim claims = 1; }
message Claim { string namespace = 1; string uid = 2; string name = 3; }
message Prepared { map<string, PreparedClaim> claims = 1; }
message PreparedClaim { repeated Device devices = 1; string error = 2; }
message Device {
  repeated string request_names = 1; string pool_name = 2; string device_name = 3;
  repeated string cdi_device_ids = 4; string share_id = 5;
}
message Unprepared { map<string, UnpreparedClaim> claims = 1; }
message UnpreparedClaim { string error = 1; }
`;

/** The health of a DRA driver's devices, in `v1` or `v1alpha1`. */
const healthProto = (version: string): string => `syntax = "proto3";
package ${version};

service DRAResourceHealth { rpc NodeWatchResources(Empty) returns (stream Reports); }

message Empty {}
message Reports { repeated Report devices = 1; }
message Report { Name device = 1; Health health = 2; int64 timeout_seconds = 4; string message = 5; }
message Name { string pool_name = 1; string device_name = 2; }
enum Health { Unknown = 0; Healthy = 1; Unhealthy = 2; }
`;

/** Upstream's limit. */
const timeoutMs = 45_000;
const probeTimeoutMs = 5000;
/** The preferred one first. */
const versions = ['v1', 'v1beta1'];
const healthVersions = ['v1', 'v1alpha1'];

/** The DRA drivers that listen on unix sockets of this machine. */
export function createClaimDrivers(): ClaimDrivers {
  return {
    connect(socket, services) {
      const version = versions.find((each) => services.includes(`${each}.DRAPlugin`));
      if (!version) {
        const own = versions.map((each) => `${each}.DRAPlugin`).join(', ');
        throw new Error(`the driver has the services [${services.join(', ')}], and the kubelet needs one of [${own}]`);
      }
      const health = healthVersions.find((each) => services.includes(`${each}.DRAResourceHealth`));
      return driverAt(
        createGrpcChannel(socket, () => createGrpcCodec(claimProto(version))),
        health ? createGrpcChannel(socket, () => createGrpcCodec(healthProto(health))) : undefined,
      );
    },
  };
}

interface ClaimAnswer {
  readonly error: string;
  readonly devices?: readonly PreparedDevice[];
}

function driverAt(channel: GrpcChannel, health: GrpcChannel | undefined): ClaimDriver {
  const call = async (method: string, { namespace, name, uid }: ClaimIdentity): Promise<ClaimAnswer> => {
    const request = { claims: [{ namespace, name, uid }] };
    const { claims } = await channel
      .unary<{ readonly claims: Readonly<Record<string, ClaimAnswer>> }>('DRAPlugin', method, request, { timeoutMs })
      .catch((cause: unknown) => {
        throw new Error(`${method}: ${grpcErrorText(cause)}`, { cause });
      });
    const answer = claims[uid];
    if (!answer) throw new Error(`${method} skipped ResourceClaim ${name}`);
    if (answer.error) throw new Error(`${method} failed for ResourceClaim ${name}: ${answer.error}`);
    return answer;
  };
  return {
    async prepare(claim) {
      const { devices = [] } = await call('NodePrepareResources', claim);
      return devices.map(({ shareId, ...device }) => (shareId ? { ...device, shareId } : device));
    },
    async unprepare(claim) {
      await call('NodeUnprepareResources', claim);
    },
    isReachable: () =>
      channel.unary('DRAPlugin', 'Probe', {}, { timeoutMs: probeTimeoutMs }).then(
        () => true,
        (error: unknown) => !hasGrpcCode(error, grpcCodes.unavailable),
      ),
    watchHealth: health && ((signal) => reportsOf(health, signal)),
    close() {
      channel.close();
      health?.close();
    },
  };
}

interface ReportsMessage {
  readonly devices: readonly {
    readonly device: Pick<DeviceHealthReport, 'poolName' | 'deviceName'> | null;
    /** A number for a state that this version does not know. */
    readonly health: DeviceHealthReport['health'] | number;
    readonly timeoutSeconds: number;
    readonly message: string;
  }[];
}

async function* reportsOf(channel: GrpcChannel, signal: CancelSignal): AsyncIterable<readonly DeviceHealthReport[]> {
  for await (const { devices } of channel.serverStream<ReportsMessage>(
    'DRAResourceHealth',
    'NodeWatchResources',
    signal,
  )) {
    yield devices.flatMap(({ device, health, timeoutSeconds, message }) => {
      const report = { health: typeof health === 'number' ? ('Unknown' as const) : health, message };
      return device ? { ...device, ...report, timeoutMs: Math.max(0, timeoutSeconds) * 1000 } : [];
    });
  }
}
