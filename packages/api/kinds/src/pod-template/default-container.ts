import { defaultPullPolicy } from '@trireme/rules/pods';
import type {
  Container,
  ContainerPort,
  EnvVar,
  HTTPGetAction,
  Lifecycle,
  LifecycleHandler,
  Probe,
  ResourceRequirements,
} from '@trireme/schema/types/core/v1';
import { chain, each, fill, fillZero, over } from '../fill.ts';
import { canonicalAmounts } from '../quantity-rules.ts';

const defaultHttpGet = (action: HTTPGetAction): HTTPGetAction => fill(action, { path: '/', scheme: 'HTTP' });

function defaultProbe(probe: Probe): Probe {
  const defaulted = fillZero(probe, { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 });
  return chain<Probe>(
    (p) => over(p, 'httpGet', defaultHttpGet),
    (p) => over(p, 'grpc', (grpc) => (grpc.service === undefined ? { ...grpc, service: '' } : grpc)),
  )(defaulted);
}

const defaultHandler = (handler: LifecycleHandler): LifecycleHandler => over(handler, 'httpGet', defaultHttpGet);

const defaultLifecycle = chain<Lifecycle>(
  (lifecycle) => over(lifecycle, 'postStart', defaultHandler),
  (lifecycle) => over(lifecycle, 'preStop', defaultHandler),
);

const defaultPort = (port: ContainerPort): ContainerPort => fill(port, { protocol: 'TCP' });

const defaultEnv = (env: EnvVar): EnvVar =>
  over(env, 'valueFrom', (source) => over(source, 'fieldRef', (ref) => fill(ref, { apiVersion: 'v1' })));

/** Formats all amounts canonically, as the API stores and returns them. */
export function canonicalResources(resources: ResourceRequirements): ResourceRequirements {
  return over(over(resources, 'limits', canonicalAmounts), 'requests', canonicalAmounts);
}

/** The defaults of containers, in pods and in pod templates. */
export const defaultContainer: (container: Container) => Container = chain<Container>(
  (c) =>
    fill(c, {
      imagePullPolicy: defaultPullPolicy(c.image ?? ''),
      resources: {},
      terminationMessagePath: '/dev/termination-log',
      terminationMessagePolicy: 'File',
    }),
  (c) => over(c, 'resources', canonicalResources),
  (c) => over(c, 'ports', each(defaultPort)),
  (c) => over(c, 'env', each(defaultEnv)),
  (c) => over(c, 'livenessProbe', defaultProbe),
  (c) => over(c, 'readinessProbe', defaultProbe),
  (c) => over(c, 'startupProbe', defaultProbe),
  (c) => over(c, 'lifecycle', defaultLifecycle),
);
