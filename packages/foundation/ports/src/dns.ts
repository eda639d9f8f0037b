export type DnsTransport = 'udp' | 'tcp';

/** Answers a DNS message (RFC 1035). Both are without TCP's length prefix. Never rejects. An empty answer means no reply. */
export type DnsAnswer = (message: Uint8Array, transport: DnsTransport, clientAddress?: string) => Promise<Uint8Array>;

export interface DnsServerAddress {
  readonly host: string;
  readonly port: number;
}

/** Forwards queries for names outside the cluster to other DNS servers. */
export interface DnsForwarder {
  /** Returns the unchanged answer, with the id of the query. Rejects if no server answers in time. `servers` replace the usual ones. */
  forward(message: Uint8Array, transport: DnsTransport, servers?: readonly DnsServerAddress[]): Promise<Uint8Array>;
}
