import type { Container, Pod, PodSpec } from '@trireme/schema/types/core/v1';

type Amounts = Readonly<Record<string, string>>;

export const makeContainer = (requests?: Amounts, limits?: Amounts, restartPolicy?: string): Container => ({
  name: 'c',
  resources: { ...(requests && { requests }), ...(limits && { limits }) },
  ...(restartPolicy && { restartPolicy }),
});

export const makePod = (containers: readonly Container[], more: Partial<PodSpec> = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'default' },
  spec: { containers, ...more },
});
