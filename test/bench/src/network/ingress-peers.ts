import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Child, Workshop } from '../run/processes.ts';
import { startNginx } from './nginx.ts';
import type { NodeJob } from './node-job.ts';
import { endpointPort, nodeAddress } from './testbed.ts';

export const endpointAddress = '10.244.0.3';

interface Ports {
  readonly http: number;
  readonly https: number;
}

interface IngressPeer extends Ports {
  readonly name: string;
  readonly children: readonly Child[];
}

/** Each peer gets as many cores as our data path. `pem`: a file with a certificate and its key. */
export function startIngressPeers(
  workshop: Workshop,
  pem: string,
  { threads, hasTraefik }: NodeJob,
): readonly IngressPeer[] {
  const each = (start: (index: number) => Child): Child[] =>
    Array.from({ length: threads }, (_, index) => start(index));
  const starts = {
    nginx: (ports: Ports) => each((index) => startNginx(workshop, `ingress-${index}`, nginxServers(ports, pem))),
    'Node.js floor': (ports: Ports) => each(() => startPipe(workshop, ports, pem)),
    ...(hasTraefik && { Traefik: (ports: Ports) => [startTraefik(workshop, ports, pem, threads)] }),
  };
  return Object.entries(starts).map(([name, start], index) => {
    // Not 80 and 443: the rules of the node send those ports to our data path.
    const ports = { http: 9080 + index, https: 9443 + index };
    return { name, ...ports, children: start(ports) };
  });
}

function nginxServers({ http, https }: Ports, pem: string): string {
  const headers = [
    ...['Connection ""', 'Host $http_host', 'X-Request-ID $request_id', 'X-Real-IP $remote_addr', 'X-Scheme $scheme'],
    ...['For $remote_addr', 'Host $http_host', 'Port $server_port', 'Proto $scheme', 'Scheme $scheme'].map(
      (each) => `X-Forwarded-${each}`,
    ),
  ];
  return `upstream web { server ${endpointAddress}:${endpointPort}; keepalive 1000; keepalive_requests 10000000; }
    server {
      listen ${nodeAddress}:${http} reuseport; listen ${nodeAddress}:${https} ssl reuseport;
      ssl_protocols TLSv1.3; ssl_certificate ${pem}; ssl_certificate_key ${pem};
      ${headers.map((each) => `proxy_set_header ${each};`).join(' ')}
      location / { proxy_pass http://web; proxy_http_version 1.1; }
    }`;
}

function startPipe(workshop: Workshop, { http, https }: Ports, pem: string): Child {
  const args = [
    join(import.meta.dirname, 'pipe-process.ts'),
    nodeAddress,
    http,
    https,
    pem,
    endpointAddress,
    endpointPort,
  ];
  return workshop.run({ program: process.execPath, args: args.map(String) }, join(workshop.directory, 'pipe.log'));
}

function startTraefik(workshop: Workshop, { http, https }: Ports, pem: string, threads: number): Child {
  const file = join(workshop.directory, 'traefik-routes.yaml');
  const route = { rule: 'PathPrefix(`/`)', service: 'web' };
  const routers = { http: { ...route, entryPoints: ['http'] }, https: { ...route, entryPoints: ['https'], tls: {} } };
  const services = { web: { loadBalancer: { servers: [{ url: `http://${endpointAddress}:${endpointPort}` }] } } };
  const tls = { stores: { default: { defaultCertificate: { certFile: pem, keyFile: pem } } } };
  writeFileSync(file, JSON.stringify({ http: { routers, services }, tls }, undefined, 2));
  const args = [
    ...['--global.checkNewVersion=false', '--global.sendAnonymousUsage=false', `--providers.file.filename=${file}`],
    ...[`--entryPoints.http.address=${nodeAddress}:${http}`, `--entryPoints.https.address=${nodeAddress}:${https}`],
  ];
  return workshop.run(
    { program: 'traefik', args, env: { GOMAXPROCS: String(threads) } },
    join(workshop.directory, 'traefik.log'),
  );
}
