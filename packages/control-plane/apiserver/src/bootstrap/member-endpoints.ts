import { semanticEqual } from '@trireme/api-machinery';
import { fromUtf8, hasCode, ipFamilyOf, messageOf, utf8 } from '@trireme/base';
import { type CallOptions, type Kv, type LeaseId, prefixEnd, sleep } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { ObjectStore } from '../store/object-store.ts';
import { type BootstrapDeps, bootstrapContext, kindOf } from './bootstrap.ts';

/** The address of a member's API. */
export interface MemberAddress {
  readonly ip: string;
  readonly port: number;
  /** Distinguishes members that share an address, such as those on one machine. */
  readonly name?: string | undefined;
  /** Reaches this very member, if members share their address. */
  readonly ownUrl?: string | undefined;
}

type EndpointsDeps = BootstrapDeps & { readonly kv: Kv; readonly store: Pick<ObjectStore, 'cached'> };

const prefix = '/registry/masterleases/';
const ttlSeconds = 15;
const everyMs = 5_000;

/**
 * Keeps this member's address registered, and sets the endpoints of Service default/kubernetes to all registered
 * addresses. Runs until the signal aborts.
 */
export async function keepMemberEndpoints(deps: EndpointsDeps, own: MemberAddress): Promise<void> {
  const { kv, signal, time, logger } = deps;
  const inService = !isLoopback(own);
  if (!inService) {
    logger.log('warn', 'pods cannot reach a loopback address, so Service kubernetes has no endpoint here', { ...own });
  }
  let lease: LeaseId | undefined;
  while (!signal.aborted) {
    try {
      if (lease === undefined || !(await renew(kv, own, lease))) lease = await register(kv, own);
      if (inService) await reconcile(deps);
    } catch (error) {
      logger.log('warn', 'could not update the endpoints of this member, retrying', { error: messageOf(error) });
    }
    await sleep(time, everyMs, signal);
  }
}

function recordKey(own: MemberAddress): Uint8Array {
  return utf8(own.name ? `${prefix}${own.ip}/${own.name}` : `${prefix}${own.ip}`);
}

async function register(kv: Kv, own: MemberAddress): Promise<LeaseId> {
  const { id } = await kv.leaseGrant({ ttlSeconds });
  const request = { key: recordKey(own), value: utf8(JSON.stringify(own)), lease: id };
  await kv.txn({ success: [{ type: 'put', request }] });
  return id;
}

/** Extends the registration without a write. False if it has expired, or was deleted or replaced. */
async function renew(kv: Kv, own: MemberAddress, lease: LeaseId): Promise<boolean> {
  // Linearizable, so that a member that cannot apply the log loses its registration.
  const [record] = (await kv.range({ key: recordKey(own) })).kvs;
  if (record?.lease !== lease) return false;
  try {
    return (await kv.leaseKeepAlive(lease)).ttlSeconds > 0;
  } catch (error) {
    if (hasCode(error, 'lease-not-found')) return false;
    throw error;
  }
}

/** Removes the registration, so that clients no longer connect to this member. It also expires by itself. */
export async function removeMember(kv: Kv, own: MemberAddress, signal: AbortSignal): Promise<void> {
  await kv.txn({ success: [{ type: 'delete-range', request: { key: recordKey(own) } }] }, { signal });
}

/** The registered members, ordered by address. A crashed member stays registered for some seconds. */
export async function livingMembers(
  kv: Kv,
  { serializable, signal }: CallOptions & { readonly serializable?: boolean } = {},
): Promise<readonly MemberAddress[]> {
  const key = utf8(prefix);
  const { kvs } = await kv.range({ key, rangeEnd: prefixEnd(key), serializable }, signal && { signal });
  return kvs.map(({ value }) => JSON.parse(fromUtf8(value)) as MemberAddress);
}

function isLoopback({ ip }: MemberAddress): boolean {
  return ip.startsWith('127.') || ip === '::1';
}

/** Local state shows whether a write may be due. If it is behind, the next round sees the change. */
async function reconcile(deps: EndpointsDeps): Promise<void> {
  const isOutdated = (wanted: ApiObject): boolean => {
    const kind = kindOf(deps.catalogue, wanted);
    const cached = kind && deps.store.cached(kind.ref, 'default', 'kubernetes')?.object;
    return !cached || withFieldsOf(wanted, cached) !== cached;
  };
  if (!endpointsOf(await livingMembers(deps.kv, { serializable: true })).some(isOutdated)) return;
  for (const wanted of endpointsOf(await livingMembers(deps.kv)).filter(isOutdated)) await put(deps, wanted);
}

/**
 * All endpoints of a slice share one port and one address family. If members have different ones, those of the first member
 * are used, so every member writes the same slice.
 */
function endpointsOf(living: readonly MemberAddress[]): readonly ApiObject[] {
  const reachable = living.filter((member) => !isLoopback(member));
  const [first] = reachable;
  if (!first) return [];
  const { port } = first;
  const addressType = ipFamilyOf(first.ip);
  const isLikeFirst = (member: MemberAddress): boolean => member.port === port && ipFamilyOf(member.ip) === addressType;
  const ips = [...new Set(reachable.filter(isLikeFirst).map(({ ip }) => ip))];
  const endpoints = {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: {
      name: 'kubernetes',
      namespace: 'default',
      labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' },
    },
    subsets: [{ addresses: ips.map((ip) => ({ ip })), ports: [{ name: 'https', port, protocol: 'TCP' }] }],
  };
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { 'kubernetes.io/service-name': 'kubernetes' } },
    addressType,
    endpoints: ips.map((ip) => ({ addresses: [ip], conditions: { ready: true } })),
    ports: [{ name: 'https', port, protocol: 'TCP' }],
  };
  return [endpoints, slice];
}

/** Returns `current` itself if it has the wanted fields and labels. */
function withFieldsOf(wanted: ApiObject, current: ApiObject): ApiObject {
  const labels = { ...current.metadata.labels, ...wanted.metadata.labels };
  const next = { ...current, ...wanted, metadata: { ...current.metadata, labels } };
  return semanticEqual(next, current) ? current : next;
}

async function put(deps: EndpointsDeps, wanted: ApiObject): Promise<void> {
  const kind = kindOf(deps.catalogue, wanted);
  if (!kind) return;
  await deps.registry.update({
    kind,
    namespace: 'default',
    name: 'kubernetes',
    subresource: '',
    context: bootstrapContext(),
    change: (current) => withFieldsOf(wanted, current),
    createMissing: () => wanted,
  });
}
