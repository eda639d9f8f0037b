import { fromUtf8, utf8 } from '@trireme/base';
import type { HttpHandler } from '@trireme/ports';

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

/** Joins the metrics of several processes. Prometheus' format wants all series of a name together, under one heading. */
export function joinMetrics(texts: readonly string[]): string {
  const byName = new Map<string, string>();
  for (const family of texts.flatMap((text) => text.split(/^(?=# HELP )/m))) {
    const [heading = '', name = ''] = /^# HELP (\S+) .*\n# TYPE .*\n/.exec(family) ?? [];
    const before = byName.get(name);
    byName.set(name, before === undefined ? family : before + family.slice(heading.length));
  }
  return [...byName.values()].join('');
}
