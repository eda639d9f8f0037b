/** Ports that each node needs itself. Traffic to a Service is translated first, so these would become unreachable. */
export const portsOfNodes: ReadonlyMap<string, string> = new Map([
  ['22/TCP', 'SSH'],
  ['4789/UDP', 'the tunnel between nodes'],
  ['51830/UDP', 'WireGuard between nodes'],
  ['6380/TCP', "the cluster's store"],
  ['6443/TCP', 'the API server'],
  ['10053/TCP', 'the cluster DNS'],
  ['10053/UDP', 'the cluster DNS'],
  ['10250/TCP', 'the kubelet'],
  ['10256/TCP', 'the service proxy'],
]);
