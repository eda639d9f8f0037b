import type { RecordRequest } from '@trireme/apiserver';
import { fromUtf8, messageOf, utf8 } from '@trireme/base';
import {
  type CancelSignal,
  type HttpHandler,
  type HttpResponse,
  type Kv,
  type Logger,
  type Peer,
  prefixEnd,
  type Time,
} from '@trireme/ports';
import { removedStatus } from '../../admission/node-claim.ts';
import { repeat } from '../repeat.ts';

/** The machines whose nodes were removed from the cluster. Their certificates are refused although they have not expired. */
export interface RemovedMachines {
  /** `machine`: a mark of the machine's key (`machineMark`). */
  has(machine: string): boolean;
  add(machine: string, nodeName: string): Promise<void>;
  refuses(certificate: Peer['certificate']): boolean;
}

const prefix = utf8('/trireme/removed-machines/');
const everyMs = 1000;
const groupPrefix = 'trireme:machine:';

/** The group in all certificates of a machine, by which they can be refused. */
export function machineGroup(machine: string): string {
  return `${groupPrefix}${machine}`;
}

/** Follows the list in the store until the signal aborts. */
export function followRemovedMachines(
  { kv, time, logger }: { readonly kv: Kv; readonly time: Time; readonly logger: Logger },
  signal: CancelSignal,
): RemovedMachines {
  /** Names of nodes by machine. */
  let removed: ReadonlyMap<string, string> = new Map();
  const read = async (): Promise<void> => {
    const { kvs } = await kv.range({ key: prefix, rangeEnd: prefixEnd(prefix), serializable: true });
    removed = new Map(kvs.map(({ key, value }) => [fromUtf8(key.subarray(prefix.length)), fromUtf8(value)]));
  };
  const onFailure = (error: unknown): void =>
    logger.log('debug', 'cannot read the list of removed machines', { error: messageOf(error) });
  void repeat(time, { everyMs, run: read, onFailure }, signal);
  return {
    has: (machine) => removed.has(machine),
    async add(machine, nodeName) {
      const key = new Uint8Array([...prefix, ...utf8(machine)]);
      await kv.txn({ success: [{ type: 'put', request: { key, value: utf8(nodeName) } }] });
      await read();
    },
    refuses(certificate) {
      if (!certificate || removed.size === 0) return false;
      const group = certificate.organizations.find((name) => name.startsWith(groupPrefix));
      if (group !== undefined) return removed.has(group.slice(groupPrefix.length));
      // Certificates of older versions and of other kubelets do not name the machine.
      return [...removed.values()].some((nodeName) => certificate.commonName === `system:node:${nodeName}`);
    },
  };
}

/** Refuses and audits all requests of removed machines. */
export function refuseRemovedMachines(removed: RemovedMachines, record: RecordRequest, next: HttpHandler): HttpHandler {
  return (request, peer) =>
    removed.refuses(peer.certificate) ? record({ request, peer }, async () => refusal) : next(request, peer);
}

const refusal: HttpResponse = {
  status: 401,
  headers: { 'content-type': 'application/json' },
  body: utf8(JSON.stringify(removedStatus)),
};
