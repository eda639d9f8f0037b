import { exitAfter, type ImageBehaviour, logLines } from '@trireme/cluster/node';
import { autoscalingCases } from './autoscaling.ts';
import type { Case } from './case.ts';
import { connectionCases } from './connections.ts';
import { containerCases } from './containers.ts';
import { customResourceCases } from './custom-resources.ts';
import { deletionCases } from './deletion.ts';
import { gatewayCases } from './gateways.ts';
import { healthyCases } from './healthy.ts';
import { networkCases } from './network.ts';
import { programCases, programImages } from './programs.ts';
import { referenceCases } from './references.ts';
import { schedulingCases } from './scheduling.ts';
import { serviceCases } from './services.ts';
import { storageCases } from './storage.ts';
import { workloadCases } from './workloads.ts';

const unreachable = (cause: string): ImageBehaviour => ({
  pullError: { code: 'registry-unavailable', message: `failed to do request: Head "https://registry/v2/": ${cause}` },
});

export const images: Readonly<Record<string, ImageBehaviour>> = {
  typo: {
    pullError: { code: 'not-found', message: 'failed to resolve reference "typo:latest": typo:latest: not found' },
  },
  private: { pullError: { code: 'not-found', message: 'unexpected status from HEAD request: 401 Unauthorized' } },
  'registry.example:5000/plain': unreachable('http: server gave HTTP response to HTTPS client'),
  'registry.example/own-ca': unreachable('x509: certificate signed by unknown authority'),
  outside: unreachable('images from outside are refused because egress of this cluster is off'),
  crashes: { program: [...logLines('cannot reach the database'), ...exitAfter(100, 3)] },
  flaky: { program: ({ attempt }) => (attempt === 0 ? exitAfter(100, 139) : []) },
  ends: { program: exitAfter(100, 0) },
  stubborn: { ignoresTerm: true },
  root: { uid: 0 },
  sick: { serve: () => ({ status: 503, body: '' }) },
  ...programImages,
  busy: { usage: () => ({ cpuCores: 1 }) },
};

/** The cluster has two nodes with 8 CPUs, and node-2 has a taint. */
export const cases: Readonly<Record<string, Case>> = {
  ...containerCases,
  ...schedulingCases,
  ...workloadCases,
  ...storageCases,
  ...deletionCases,
  ...networkCases,
  ...autoscalingCases,
  ...programCases,
  ...referenceCases,
  ...customResourceCases,
  ...serviceCases,
  ...gatewayCases,
  ...connectionCases,
  ...healthyCases,
};
