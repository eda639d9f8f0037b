import { lookup } from 'node:dns/promises';
import { BlockList, isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Fields } from '@trireme/http1';
import { limits } from '../limits.ts';
import type { AuthAnswer, AuthRequest } from './auth-request.ts';

/** Says whether the data path may connect to an address that the author of an Ingress has chosen. */
export type MayReach = (address: string, port: number) => boolean;

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** True if no CIDR has the address. An IPv4 address counts in its IPv6 form too. */
export function isOutside(ranges: readonly string[], address: string): boolean {
  const closed = new BlockList();
  for (const range of ranges) {
    const [base = '', prefix = isIP(base) === 6 ? 128 : 32] = range.split('/');
    closed.addSubnet(base, Number(prefix), familyOf(base));
  }
  return !closed.check(address, familyOf(address));
}

const localRanges = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '::/127', 'fe80::/10'];

/** Keeps authors of Ingresses from loopback, link-local addresses, and the node's own ports except those of the Ingress. */
export const isBeyondNode: MayReach = (address, port) => {
  const own = port === 80 || port === 443 ? [] : Object.values(networkInterfaces()).flat();
  return isOutside([...localRanges, ...own.flatMap((each) => each?.address ?? [])], address);
};

/** Sends a request to a server outside the cluster, and verifies its certificate with the node's CAs. Follows no redirect. */
export async function askOutside(
  server: { readonly host: string; readonly port: number },
  { method, target, authority, fields, usesTls, signal }: AuthRequest,
  mayReach: MayReach,
): Promise<AuthAnswer> {
  const { port } = server;
  const name = server.host.replace(/^\[(.*)\]$/, '$1');
  // The connection goes to the address that was checked, so a second lookup cannot change it.
  const found = await lookup(name, { all: true, order: 'ipv4first' });
  const host = found.find(({ address }) => mayReach(address, port))?.address;
  if (host === undefined)
    throw new Error('its address is local to the node or in the cluster; name a Service as NAME.NAMESPACE.svc');
  const { request } = process.getBuiltinModule(usesTls ? 'node:https' : 'node:http') as typeof import('node:https');
  const headers = ['host', authority, ...fields.flat()];
  const servername = isIP(name) ? '' : name;
  return await new Promise((resolve, reject) => {
    request(
      { host, port, method, path: target, headers, servername, signal, maxHeaderSize: limits.headBytes },
      (answer) => {
        // A short body is read, so that the connection can be used again.
        let bodyBytes = 0;
        const parts: Buffer[] = [];
        answer.on('error', () => undefined);
        answer.on('data', (part: Buffer) => {
          parts.push(part);
          bodyBytes += part.length;
          if (bodyBytes > limits.authBodyBytes) answer.destroy();
        });
        if (!answer.complete) answer.setTimeout(limits.connectMs, () => answer.destroy());
        const received: Fields = Object.entries(answer.headersDistinct).flatMap(([field, values = []]) =>
          values.map((value) => [field, value] as const),
        );
        const body = new Promise<Buffer | undefined>((done) =>
          answer.on('close', () => done(answer.readableEnded ? Buffer.concat(parts) : undefined)),
        );
        resolve({ status: answer.statusCode ?? 502, fields: received, body });
      },
    )
      .on('error', reject)
      .end();
  });
}
