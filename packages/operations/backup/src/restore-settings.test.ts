import type { ConfigEntry } from '@trireme/adapter-installation';
import { expect, it } from 'vitest';
import { restoredEntries } from './restore-settings.ts';

const shared = (key: string, value: string): ConfigEntry => ({ section: 'shared', key, value });

it("restores the file without the old machine's addresses, and adds the flags that differ from it", () => {
  const kept = [shared('ingress', 'off'), shared('audit-policy-file', 'audit.yaml'), shared('max-pods', '50')];
  const saved = [
    shared('advertise-address', '10.0.0.1'),
    shared('join', '10.0.0.2:6443'),
    shared('node-name', 'm1'),
    ...kept,
  ];
  const flags = {
    ingress: 'off',
    'audit-policy-file': '/etc/audit.yaml',
    'tls-san': ['api'],
    'disable-scheduler': true,
  };
  expect(restoredEntries(saved, flags)).toEqual([
    ...kept,
    { section: 'server', key: 'audit-policy-file', value: '/etc/audit.yaml' },
    { section: 'server', key: 'tls-san', value: ['api'] },
    { section: 'server', key: 'disable-scheduler', value: 'true' },
  ]);
});
