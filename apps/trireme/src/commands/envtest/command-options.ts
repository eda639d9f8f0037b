import type { AccessOptions, AdmissionOptions } from '@trireme/server';

/** The hidden subcommand of `envtest` that the program `kube-apiserver` of the assets starts. */
export const apiServerCommand = 'kube-apiserver';

/** Set: the cluster has controllers, a scheduler and this many simulated nodes. */
export const nodesVariable = 'TRIREME_ENVTEST_NODES';

export interface ApiServerFlags extends AccessOptions, AdmissionOptions {
  readonly bindAddress: string;
  readonly securePort: number;
  readonly certDir?: string;
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
  readonly clientCaFile?: string;
  readonly serviceAccountSigningKeyFile?: string;
  readonly serviceAccountIssuer?: string;
  readonly apiAudiences: readonly string[];
  readonly serviceClusterIpRange?: string;
  readonly runtimeConfig?: string;
}
