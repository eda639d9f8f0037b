import type { SettingValues } from '@trireme/membership';
import { expect, it } from 'vitest';
import { changeOf, joinRefusal, planSettings, type SettingsNote, withChange } from './plan-settings.ts';
import { changeableSettings, settingsIn } from './shared-settings.ts';

const fixed = { serviceCidr: '10.96.0.0/16' };
const off = { ingress: 'off' };
const agreed = (cluster: SettingValues, used = cluster): SettingsNote => ({ cluster, used, inherits: true });

it.each<[string, SettingValues, SettingsNote | undefined, SettingValues | string, string[]?]>([
  ['a member of 0.2 starts as it did', { ...off, serviceCidr: '10.1.0.0/16' }, undefined, {}],
  ['an old difference stays allowed', off, { cluster: {}, used: off, inherits: false }, {}],
  ['a member that never agreed inherits nothing', {}, { cluster: off, used: {}, inherits: false }, {}],
  ['an old difference may end', off, { cluster: off, used: {}, inherits: false }, {}],
  [
    'a new difference is refused',
    off,
    agreed({}),
    "--ingress is off here and not set in the cluster. Use the cluster's value, or change it for all servers by adding: --change-setting ingress",
  ],
  ['a change on purpose is accepted', off, agreed({}), {}, ['ingress']],
  ['a change covers only its settings', { ...off, gatewayApi: 'off' }, agreed({}), 'setting gateway-api', ['ingress']],
  ['a change can go back to the default', {}, agreed(off), {}, ['ingress']],
  ['a member without the flag follows a change', {}, agreed(off, {}), off],
  ['a member restarts before a change reaches it', off, agreed({}, off), {}],
  ['the default is no difference', { ingress: 'on' }, agreed({}), {}],
  [
    'the order of plugins is none',
    { disableAdmissionPlugins: ['A', 'B'] },
    agreed({ disableAdmissionPlugins: ['B', 'A'] }),
    {},
  ],
  ['the order of authorizers is one', { authorizationMode: 'RBAC,Node' }, agreed({}), '--authorization-mode'],
  [
    'a dropped file is refused',
    {},
    agreed({ encryptionProviderConfig: 'FILE' }),
    'is not set here and a file in the cluster',
  ],
  [
    'nothing new is inherited without its file',
    {},
    agreed({ ...off, authorizationMode: 'Webhook', authorizationWebhookConfigFile: 'FILE' }, off),
    off,
  ],
  [
    'a range cannot change',
    { serviceCidr: '10.1.0.0/16' },
    agreed({}),
    'keeps --service-cidr for ever',
    [...changeableSettings],
  ],
])('%s', (_, given, note, result, changes = []) => {
  const plan = planSettings({ given, changes }, fixed, note);
  if (typeof result === 'string') expect(plan).toEqual({ type: 'refuse', problem: expect.stringContaining(result) });
  else expect(plan).toEqual({ type: 'start', inherited: result, used: { ...result, ...given } });
});

it.each<[SettingValues, SettingValues, string | undefined]>([
  [{}, off, undefined],
  [{ ingress: 'on' }, off, '--ingress is on here and off in the cluster'],
  [{ serviceCidr: '10.1.0.0/16' }, {}, '--service-cidr'],
  [{}, { schedulerConfig: 'FILE' }, '--scheduler-config'],
  [settingsIn({ schedulerConfig: '/my/copy' }, changeableSettings), { schedulerConfig: 'FILE' }, undefined],
])('a server with %j joins a cluster with %j: %s', (given, cluster, problem) => {
  expect(joinRefusal({ given, changes: [] }, { ...fixed, ...cluster })).toEqual(
    problem && expect.stringContaining(problem),
  );
});

it('changes only the named settings of the cluster', () => {
  const offer = { given: { gatewayApi: 'off', loadBalancer: 'off' }, changes: ['ingress', 'gatewayApi'] };
  expect(withChange({ ...off, runtimeConfig: 'a' }, offer)).toEqual({ runtimeConfig: 'a', gatewayApi: 'off' });
});

it('identifies a change of all settings as 0.3 did, unless it has a newer one', () => {
  const change = (given: SettingValues) => changeOf({ given, changes: changeableSettings });
  expect(change(off)).toMatch(/\["cloudProvider",null]]$/);
  expect(change({ ...off, acmeEmail: 'ann@shop.test' })).toContain('ann@shop.test');
});
