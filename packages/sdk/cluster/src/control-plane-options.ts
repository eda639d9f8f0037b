import type { AdmissionControl, Audit, FrontProxy } from '@trireme/apiserver';
import type { Cloud, LoadBalancerAddresses } from '@trireme/controllers';
import type { MemberAccess } from '@trireme/member';
import type { CertificateIssuer } from '@trireme/ports';
import type { MemberOptions } from '@trireme/store';
import type { AddressPlan } from './address-plan.ts';

/** The options that are the same for all members of a cluster in this process. */
export interface ControlPlaneOptions {
  readonly addresses: AddressPlan;
  /** PEM certificates that verify the API's server. Published to every namespace. */
  readonly rootCa: string;
  /** The identity of the members towards aggregated API servers. Servers in this process need none. */
  readonly frontProxy?: FrontProxy | undefined;
  /** Signs certificates for approved requests. Absent: the cluster does not sign any. */
  readonly certificates?: CertificateIssuer | undefined;
  readonly access?: MemberAccess | undefined;
  readonly admission?: AdmissionControl | undefined;
  readonly runtimeConfig?: string | undefined;
  /** @deprecated Has no effect: every cluster marks a pod before it removes it. */
  readonly podRemovalDelayMs?: number | undefined;
  /** 'off': neither controllers nor the scheduler run. */
  readonly controllers?: 'on' | 'off' | undefined;
  /** Absent: requests are not recorded. */
  readonly audit?: Audit | undefined;
  readonly cloud?: Cloud | undefined;
  readonly loadBalancerAddresses?: LoadBalancerAddresses | undefined;
  /** Whether the cluster has the Gateway API. Default 'off'. */
  readonly gatewayApi?: 'on' | 'off' | undefined;
  readonly store: Partial<MemberOptions>;
}
