import type { ProbeOutcome, Prober } from '@trireme/ports';

/** The answer of a simulated server; undefined for a refused connection. */
export type Answer = (
  ip: string,
  port: number,
  path: string,
) => { readonly status: number; readonly body: string } | undefined;

/** A prober that calls a function, such as the `answer` method of a simulated runtime, in place of the network. */
export function createAnsweringProber(answer: Answer): Prober {
  const connect = (host: string, port: number): ProbeOutcome =>
    answer(host, port, '/')
      ? { result: 'success', output: '' }
      : { result: 'failure', output: `dial tcp ${host}:${port}: connect: connection refused` };
  return {
    async http({ scheme, host, port, path }) {
      const found = answer(host, port, path);
      const refused = `Get "${scheme}://${host}:${port}${path}": dial tcp ${host}:${port}: connect: connection refused`;
      if (!found) return { result: 'failure', output: refused };
      const { status, body } = found;
      const warning = status >= 300 ? `Probe terminated redirects, Response body: ${body}` : undefined;
      if (status >= 200 && status < 400) return { result: 'success', output: body, warning, status };
      return { result: 'failure', output: `HTTP probe failed with statuscode: ${status}`, status };
    },
    tcp: async ({ host, port }) => connect(host, port),
    grpc: async ({ host, port }) => connect(host, port),
  };
}
