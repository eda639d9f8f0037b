import type { CancelSignal } from './time.ts';

/** Performs the probes that need no container runtime, over the pod network. Never throws. */
export interface Prober {
  /** Follows up to ten redirects to the same host. A status of 200 to 399 is success. TLS certificates are not verified. */
  http(request: HttpProbe): Promise<ProbeOutcome>;
  tcp(target: ProbeTarget): Promise<ProbeOutcome>;
  /** grpc.health.v1.Health/Check. */
  grpc(target: ProbeTarget & { readonly service: string }): Promise<ProbeOutcome>;
}

export interface ProbeTarget {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
  readonly signal?: CancelSignal | undefined;
}

export interface HttpProbe extends ProbeTarget {
  readonly scheme: 'http' | 'https';
  /** With the query. It is sent as it is, also with `//` or `..`, and never chooses the server. */
  readonly path: string;
  /** Sent in this order. Names can repeat. */
  readonly headers: readonly { readonly name: string; readonly value: string }[];
}

/** `output` appears in the event: the beginning of the answer, or the error. */
export interface ProbeOutcome {
  readonly result: 'success' | 'failure';
  readonly output: string;
  /** Set for a success that may not be what the user meant: a redirect that was not followed. */
  readonly warning?: string | undefined;
  /** The status of the last HTTP answer. Absent if the request failed. */
  readonly status?: number | undefined;
  /** The beginning of an HTTP answer that fails the probe. No event may have it. */
  readonly page?: string | undefined;
  /** True if the server answered a request for HTTPS without TLS. */
  readonly lacksTls?: boolean | undefined;
}
