import type { Peer } from '@trireme/ports';

/** The name in the certificate of a node. Undefined for all other clients. */
export function askingNode({ certificate }: Peer): string | undefined {
  if (!certificate?.organizations.includes('system:nodes')) return undefined;
  return /^system:node:(.+)$/.exec(certificate.commonName)?.[1];
}
