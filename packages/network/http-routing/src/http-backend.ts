import type { Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { type Place, type Targets, targetsOf } from '@trireme/service-proxy';

/** The endpoints of a Service's port. */
export interface HttpBackend {
  /** Those that accept new requests. */
  readonly endpoints: readonly HttpEndpoint[];
  /** 'h2c': HTTP/2 without TLS, as gRPC needs. */
  readonly protocol: 'http' | 'h2c';
  /** Network policies have removed endpoints. */
  readonly isRestricted?: boolean | undefined;
}

export interface HttpEndpoint {
  readonly address: string;
  readonly port: number;
  /** The address to connect from. Absent: the kernel chooses. */
  readonly source?: string | undefined;
}

const h2cProtocols = new Set(['kubernetes.io/h2c', 'grpc']);

/** True if the `appProtocol` of a port asks for TLS. */
export function needsTls(appProtocol: string | undefined): boolean {
  return /^(https|tls|grpcs|(kubernetes\.io\/)?wss)$/i.test(appProtocol ?? '');
}

/** The backend for a port of `service`. `slices` are those of this Service. */
export function httpBackend(
  service: Service | undefined,
  port: number,
  slices: readonly EndpointSlice[],
  place: Place,
  protocol: 'TCP' | 'UDP' = 'TCP',
): HttpBackend {
  const found = service?.spec?.ports?.find((each) => each.port === port && (each.protocol ?? 'TCP') === protocol);
  if (!found) return { endpoints: [], protocol: 'http' };
  const targetsIn = (family: string): Targets['cluster'] => {
    const ofFamily = slices.filter(({ addressType }) => addressType === family);
    const { cluster, local } = targetsOf(ofFamily, found.name ?? '', protocol, place);
    return service?.spec?.internalTrafficPolicy === 'Local' ? local : cluster;
  };
  // Pods with addresses of two families have an endpoint in each.
  const families = service?.spec?.ipFamilies ?? ['IPv4', 'IPv6'];
  const targets = families.map(targetsIn).find(({ length }) => length > 0) ?? [];
  return {
    endpoints: targets.map((target) => ({ address: target.address, port: target.port })),
    protocol: h2cProtocols.has(found.appProtocol ?? '') ? 'h2c' : 'http',
  };
}
