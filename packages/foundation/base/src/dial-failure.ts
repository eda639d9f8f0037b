import { hostPort } from './ip-family.ts';
import { getOwn } from './json.ts';

/** Error codes of Node's sockets, in the words of Go. */
export const dialErrors: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connect: connection refused',
  EHOSTUNREACH: 'connect: no route to host',
  ENETUNREACH: 'connect: network is unreachable',
  ETIMEDOUT: 'i/o timeout',
};

/** The message of a failed connection, as upstream's events show it. */
export function dialFailure(error: Error, host: string, port: number): string {
  const code = 'code' in error ? String(error.code) : '';
  const known = getOwn(dialErrors, code);
  return known ? `dial tcp ${hostPort(host, port)}: ${known}` : error.message;
}
