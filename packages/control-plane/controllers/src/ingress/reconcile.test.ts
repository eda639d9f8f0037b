import { httpPortName, httpService, nodePortOf, triremeIngressClass } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import type { Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import type { Ingress, IngressClass } from '@trireme/schema/types/networking/v1';
import { describe, expect, it } from 'vitest';
import { createView, describePlan } from '../testing/index.ts';
import { createIngressController } from './reconcile.ts';

const ingress = (ingressClassName: string, status?: Ingress['status']): Ingress => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'web', namespace: 'default' },
  spec: {
    ingressClassName,
    defaultBackend: { service: { name: 'web', port: { number: 80 } } },
    tls: [{ secretName: 'tls' }],
  },
  status,
});
const slice = (node: string, ...ports: readonly number[]): EndpointSlice => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: {
    name: `${httpService.name}-${node}`,
    namespace: httpService.namespace,
    labels: { 'kubernetes.io/service-name': httpService.name },
  },
  addressType: 'IPv4',
  endpoints: [],
  ports: ports.map((port) => ({ name: httpPortName(port), port: nodePortOf(port) })),
});
const balancer = (ip: string): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { ...httpService },
  spec: { ports: [{ name: 'http', port: 80, targetPort: nodePortOf(80), protocol: 'TCP', nodePort: 30_080 }] },
  status: { loadBalancer: { ingress: [{ ip, ipMode: 'VIP' }] } },
});
const reconcile = (key: string, ...objects: readonly ApiObject[]) =>
  createIngressController().reconcile(key, createView([triremeIngressClass, ...objects]), 0);

describe('an Ingress', () => {
  it('gets the addresses of the Service, and an event for each missing object', () => {
    const plan = reconcile('default/web', ingress('trireme'), balancer('10.0.0.2'));
    const status = { loadBalancer: { ingress: [{ ip: '10.0.0.2' }] } };
    expect(plan.actions).toMatchObject([{ type: 'update-status', object: { status } }]);
    expect(describePlan(reconcile('default/web', ingress('trireme', status), balancer('10.0.0.2')))).toEqual([
      'event Warning BackendNotFound: service "default/web" not found',
      'event Warning CertificateNotFound: secret "default/tls" not found; clients get a self-signed certificate',
    ]);
  });

  it('of another class is left alone', () => {
    const foreign = {
      ...triremeIngressClass,
      metadata: { name: 'nginx' },
      spec: { controller: 'k8s.io/ingress-nginx' },
    };
    expect(reconcile('default/web', ingress('nginx'), foreign, balancer('10.0.0.2')).actions).toEqual([]);
  });
});

describe('the Service in front of the data paths', () => {
  const key = httpService.name;
  it('is created with the ports that nodes serve', () => {
    const plan = reconcile(key, slice('a', 80, 443), slice('b', 80, 8080));
    expect(describePlan(plan)).toEqual([`create services ${httpService.name}`]);
    const ports = [80, 443, 8080].map((port) => expect.objectContaining({ port, targetPort: nodePortOf(port) }));
    expect(plan.actions[0]).toMatchObject({ object: { spec: { ports } } });
  });

  it('gets new ports and keeps node ports', () => {
    const [action] = reconcile(key, slice('a', 80, 443), balancer('10.0.0.2')).actions;
    const ports = [{ port: 80, nodePort: 30_080 }, { port: 443 }];
    expect(action).toMatchObject({ type: 'update', object: { spec: { ports } } });
  });

  it.each([
    ['stays as it is', [slice('a', 80)], []],
    ['is deleted when no node serves HTTP', [], [`delete services ${httpService.name}`]],
  ])('%s', (_, slices, planned) => {
    expect(describePlan(reconcile(key, balancer('10.0.0.2'), ...slices))).toEqual(planned);
  });
});

describe('the class of the built-in data path', () => {
  const plan = (serves: 'on' | 'off', ...objects: readonly ApiObject[]) =>
    createIngressController(serves).reconcile('ingress-class', createView(objects), 0);
  const other: IngressClass = { ...triremeIngressClass, metadata: { ...triremeIngressClass.metadata, name: 'nginx' } };

  it('is the default one, unless there is another', () => {
    expect(plan('on').actions).toMatchObject([{ type: 'create', object: triremeIngressClass }]);
    expect(plan('on', other).actions).toMatchObject([{ type: 'create', object: { metadata: { name: 'trireme' } } }]);
    expect(plan('on', other).actions[0]).not.toHaveProperty('object.metadata.annotations');
  });

  it('does not exist while Ingress is off', () => {
    expect(describePlan(plan('off', triremeIngressClass, other))).toEqual(['delete ingressclasses trireme']);
    expect(plan('off', other).actions).toEqual([]);
  });
});
