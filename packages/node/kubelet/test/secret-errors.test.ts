import { toBase64, utf8 } from '@trireme/base';
import { csidrivers, secrets } from '@trireme/schema/resources';
import type { Container, PodSpec } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { container, createTestNode, type TestNode } from './test-node.ts';

const marker = 'hunter22';
const passwordKey = 'node.session.auth.password';
const refusal = `refused "${marker}"`;
const secretRef = { name: 'db' };

const withVariable = (more: Partial<Container> = {}, key = passwordKey): Partial<PodSpec> => ({
  containers: [
    container('app', { env: [{ name: 'WORD', valueFrom: { secretKeyRef: { name: 'db', key } } }], ...more }),
  ],
});
const volumeMounts = [{ name: 'v', mountPath: '/data' }];
const mounting = { containers: [container('app', { volumeMounts })] };

/** Each case makes a program quote the value, and names the text that the events must have in its place. */
const cases: readonly [string, (node: TestNode) => unknown, Partial<PodSpec>, string][] = [
  ['the runtime that creates a container', () => undefined, withVariable({ name: 'refused' }), 'Error: refused "***"'],
  [
    'the runtime that starts a program',
    () => undefined,
    withVariable({ image: 'example/broken:1', command: ['$(WORD)'] }),
    'Error: refused "***"',
  ],
  ['a variable with a NUL byte', () => undefined, withVariable({}, 'binary'), 'the variable WORD has a NUL byte'],
  [
    'a storage driver',
    async ({ drivers, api }) => {
      drivers.start('disks').fail({ publish: refusal });
      const spec = { volumeLifecycleModes: ['Ephemeral'] } as const;
      await api
        .resource(csidrivers)
        .create({ apiVersion: 'storage.k8s.io/v1', kind: 'CSIDriver', metadata: { name: 'disks' }, spec });
    },
    { ...mounting, volumes: [{ name: 'v', csi: { driver: 'disks', nodePublishSecretRef: secretRef } }] },
    'refused "***"',
  ],
  [
    'iscsiadm',
    ({ programs }) =>
      Object.assign(programs, {
        run: async (_: string, args: readonly string[]) => ({
          code: args.includes(marker) ? 7 : 0,
          stdout: '',
          stderr: refusal,
        }),
      }),
    {
      ...mounting,
      volumes: [
        {
          name: 'v',
          iscsi: {
            targetPortal: '192.0.2.9',
            iqn: 'iqn.2001-04.com.example:a',
            lun: 0,
            chapAuthSession: true,
            secretRef,
          },
        },
      ],
    },
    'exit status 7: refused "***"',
  ],
  [
    'a pull secret that is no JSON',
    () => undefined,
    { imagePullSecrets: [secretRef], containers: [container('app', { imagePullPolicy: 'Always' })] },
    'Pulling',
  ],
];

it.each(cases)('keeps the value of a Secret out of events and the status: %s', async (_, prepare, spec, shown) => {
  const node = await createTestNode(undefined, {}, (runtime) => {
    const { createContainer } = runtime;
    const refusing: typeof createContainer = (sandbox, config, ...rest) =>
      config.name === 'refused' ? Promise.reject(new Error(refusal)) : createContainer(sandbox, config, ...rest);
    Object.assign(runtime, { createContainer: refusing });
    runtime.registerImage('example/broken:1', { startError: refusal });
  });
  const texts = { [passwordKey]: marker, binary: `${marker}\0`, '.dockerconfigjson': `{"auths":${marker}}` };
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, toBase64(utf8(text))]));
  await node.api
    .resource(secrets)
    .create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db', namespace: 'default' }, data });
  await prepare(node);
  await node.run('web', spec);
  await node.time.advance(15_000);
  expect(node.events().join('\n')).toContain(shown);
  expect(JSON.stringify([node.events(), node.pod('web')?.status])).not.toContain(marker);
});
