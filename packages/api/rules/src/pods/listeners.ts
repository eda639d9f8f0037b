/** A socket in the network namespace of a pod that accepts connections or datagrams. */
export interface PodListener {
  readonly protocol: 'TCP' | 'UDP';
  /** '0.0.0.0' or '::' for all addresses. */
  readonly address: string;
  readonly port: number;
}

/** The answer to `GET` on the subresource `listeners` of a pod. */
export interface PodListenerList {
  readonly items: readonly PodListener[];
}
