import { isCidr, isJsonObject, type JsonValue } from '@trireme/base';
import type { MachineLink } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';

const routeModes = ['auto', 'direct', 'vxlan', 'wireguard', 'off'] as const;

/** How a node wants to reach the pods of other nodes. 'off': other programs or the routers of a cloud have the routes. */
export type RouteMode = (typeof routeModes)[number];

/** What each node publishes about its link, so that both nodes of a pair choose their path from the same facts. */
export interface NodeLink extends MachineLink {
  readonly routes: RouteMode;
  /** For WireGuard, in base64. */
  readonly publicKey?: string | undefined;
}

/** The annotation of a Node with its `NodeLink` as JSON. */
export const nodeLinkAnnotation = 'trireme.dev/link';

/** Every IPv4 host accepts packets of this size. */
const leastMtu = 576;

/** Undefined for a node of an older version, and for a malformed annotation. */
export function nodeLinkOf({ metadata }: Node): NodeLink | undefined {
  const link = parseJson(metadata.annotations?.[nodeLinkAnnotation] ?? 'null');
  if (!isJsonObject(link)) return undefined;
  const { networks, mtu, publicKey } = link;
  const routes = routeModes.find((mode) => mode === link.routes);
  if (!routes || !Array.isArray(networks)) return undefined;
  if (typeof mtu !== 'number' || !Number.isInteger(mtu) || mtu < leastMtu) return undefined;
  const hasKey = routes === 'wireguard' && typeof publicKey === 'string' && /^[A-Za-z0-9+/]{43}=$/.test(publicKey);
  return {
    ...(hasKey && { publicKey }),
    routes,
    mtu,
    networks: networks.filter((each): each is string => typeof each === 'string' && isCidr(each)),
  };
}

function parseJson(text: string): JsonValue {
  try {
    return JSON.parse(text) as JsonValue;
  } catch {
    return null;
  }
}
