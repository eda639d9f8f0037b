export const networkWorkloads = ['ingress', 'services'] as const;

export interface NetworkBenchOptions {
  readonly only: readonly (typeof networkWorkloads)[number][];
  /** The sizes of the cluster, in rising order. */
  readonly services: readonly number[];
  /** Numbers of connections to the Ingress. */
  readonly clients: readonly number[];
  /** Of our data path, and of each of its peers. */
  readonly threads: number;
  readonly seconds: number;
  readonly rounds: number;
  /** The directory that has kube-proxy. */
  readonly peer?: string | undefined;
  readonly directory: string;
}

export const fullNetworkSize = {
  only: networkWorkloads,
  services: [10, 1000, 10_000],
  clients: [1, 100],
  seconds: 4,
  rounds: 3,
};
/** Without 10,000 Services, because measuring kube-proxy with them takes minutes. */
export const quickNetworkSize = { only: networkWorkloads, services: [10, 1000], clients: [100], seconds: 2, rounds: 1 };
