/** Whether pods, cluster DNS and image pulls may reach addresses outside the cluster. Absent in records of older clusters: 'on'. */
export type Egress = 'on' | 'off';

/** Environment variables that all processes of a node inherit. */
export const egressVariable = 'TRIREME_EGRESS';
/** The HTTP proxy through which a node's containerd pulls images. */
export const pullProxyVariable = 'TRIREME_PULL_PROXY';
/** Set for a node whose pull proxy also leads to the loopback of its machine. */
export const machineLoopbackVariable = 'TRIREME_MACHINE_LOOPBACK';
/** 'host:port' of the DNS server that a node's DNS asks first. */
export const dnsUpstreamVariable = 'TRIREME_DNS_UPSTREAM';
