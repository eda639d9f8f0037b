import { isStatus } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import { adoptionOf } from '@trireme/rules/nodes';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import { getNode } from './readiness.ts';

/** A kubelet renews its lease every ten seconds. */
const silenceMs = 12_000;
const pollMs = 500;

/**
 * Deletes the Node with this machine's name and address, which is this machine before it lost its disk. Throws 'name-taken' if
 * that node runs: virtual machines can have the same private address.
 */
export async function freeOwnName(
  { time, transport }: { readonly time: Time; readonly transport: HttpTransport },
  name: string,
  ownAddresses: readonly string[],
): Promise<void> {
  const node = await getNode(transport, name);
  // A Node of another cluster keeps its pods, and waits for this machine.
  if (adoptionOf(node) === 'stopped') return;
  const addresses = node?.status?.addresses ?? [];
  if (!addresses.some(({ type, address }) => type === 'InternalIP' && ownAddresses.includes(address))) return;
  const path = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`;
  const what = `find out whether the node ${name} still runs`;
  // A read that fails says nothing about the node, and so must not lead to its deletion.
  const renewal = () =>
    requestJson<Lease>(transport, { what, path, signal: AbortSignal.timeout(silenceMs) }).then(
      ({ spec }) => spec?.renewTime,
      (error: unknown) => (isStatus(error, 'NotFound') ? undefined : Promise.reject(error)),
    );
  const first = await renewal();
  const ageMs = first === undefined ? silenceMs : Math.max(0, time.now() - Date.parse(first));
  for (const endMs = time.monotonic() + silenceMs - ageMs; time.monotonic() < endMs; ) {
    await sleep(time, pollMs);
    if (((await renewal()) ?? first) !== first)
      throw new CodedError(
        'name-taken',
        `the node ${name} runs on another machine with the same address. Run setup with another --node-name and --node-ip. If this machine replaces that node, switch it off first`,
      );
  }
  await requestJson(transport, {
    what: `delete the old node ${name}`,
    method: 'DELETE',
    path: `/api/v1/nodes/${name}`,
  });
}
