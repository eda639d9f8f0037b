import { fromUtf8, utf8 } from '@trireme/base';
import type { HttpHandler } from '@trireme/ports';
import { joinMetrics } from './join-metrics.ts';

/**
 * Adds the metrics of a neighbouring process to the answers at /metrics. `handler` has checked the caller's rights when it answers
 * with 200. Series of the same name must differ in a label.
 */
export function withNeighbourMetrics(handler: HttpHandler, readNeighbour: () => Promise<string>): HttpHandler {
  const serveMetrics: HttpHandler = async (request, peer) => {
    const response = await handler(request, peer);
    if (response.status !== 200 || !(response.body instanceof Uint8Array)) return response;
    return { ...response, body: utf8(joinMetrics([fromUtf8(response.body), await readNeighbour()])) };
  };
  return (request, peer) => (/^\/metrics(\?|$)/.test(request.path) ? serveMetrics : handler)(request, peer);
}
