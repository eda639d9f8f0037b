import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { canRunContainers, eventually } from '@trireme/programs';
import { expect, it } from 'vitest';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-k3s-files';
const config = `cluster-init: true
write-kubeconfig-mode: 0644
cluster-cidr: 10.42.0.0/16
service-node-port-range: 8000-32767
disable: [traefik]
kubelet-arg: [max-pods=42, container-log-max-size=1Mi]
`;
const service = (port: number) => `apiVersion: v1
kind: Service
metadata:
  name: web-${port}
  annotations: { metallb.io/loadBalancerIPs: 10.0.0.105, metallb.io/allow-shared-ip: web }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: ${port}, targetPort: 80, nodePort: ${8000 + port} }] }
`;
const pod = `apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec:
  nodeSelector: { node-role.kubernetes.io/control-plane: "true" }
  terminationGracePeriodSeconds: 0
  containers:
    - { name: web, image: trireme.local/busybox, command: [sh, -c, 'seq 30000; echo served > /index.html; exec httpd -f'] }
`;
const chart = '{ apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: { name: shop } }';

it.runIf(canRunContainers('the files of k3s'))(
  'the configuration and the manifests of k3s work unchanged',
  async () => {
    const [server, client] = (await createSystemdMachines(clusterName, 'm1', 'client')) as [Machine, Machine];
    for (const directory of ['/etc/rancher/k3s', '/etc/trireme/manifests', '/opt/git'])
      mkdirSync(server.path(directory), { recursive: true });
    writeFileSync(server.path('/etc/rancher/k3s/config.yaml'), config);
    writeFileSync(server.path('/opt/git/web.yaml'), [service(80), service(81), pod, chart].join('---\n'));
    symlinkSync('/opt/git', server.path('/etc/trireme/manifests/apps'));
    const setup = await server.run(
      `./trireme setup --config /etc/rancher/k3s/config.yaml --cluster-name ${clusterName} --load-balancer 10.0.0.100-10.0.0.120`,
    );
    expect(setup).toMatchObject({ code: 0, stderr: expect.stringContaining('disable: traefik -> ingress: off') });

    const until = (machine: Machine, line: string, pattern: RegExp) =>
      eventually(line, async () => pattern.test(await machine.type(line)) || undefined);
    for (const address of ['10.0.0.105:80', '10.0.0.105:81', '10.0.0.1:8081'])
      await until(client, `busybox timeout 5 busybox wget -Y off -qO- http://${address}/`, /served/);
    expect(await server.type('./trireme kubectl get node m1 -o yaml')).toMatch(/podCIDR: 10\.42\..*pods: "42"/s);
    await until(server, 'ls -R /var/log/pods/', /0\.log\.\d/);
    // The second answer is that of a machine that has helm.
    await until(server, './trireme kubectl events --for helmchart/shop', /helm is not installed|chart must be a URL/);
  },
);
