/**
 * Answers DNS queries for names of the cluster from an index of Services and EndpointSlices, as Kubernetes DNS-Based Service
 * Discovery 1.1.0 specifies. Pure: if another server must be asked, the caller does that.
 *
 * @example
 * import { answer, createDnsIndex } from '@trireme/dns';
 *
 * const index = createDnsIndex();
 * index.setService(service); // default/web, 10.96.0.20
 * const reaction = answer(message, 'udp', index.view, { clusterDomain: 'cluster.local' });
 * if (reaction.do === 'reply') socket.send(reaction.message); // web.default.svc.cluster.local A 10.96.0.20
 */
export { type AnswerOptions, answer } from './answer.ts';
export { createDnsIndex, type DnsIndex } from './create-dns-index.ts';
export { customDnsMaps, parseCustomDns } from './custom-dns.ts';
export type { DnsView } from './view.ts';
