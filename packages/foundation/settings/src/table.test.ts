import { expect, expectTypeOf, it } from 'vitest';
import { flagsFor, type OptionsOf, settings, settingsOf, settingsWithKey } from './index.ts';

it.each(['server', 'agent', 'up'] as const)('has one row for each flag of %s', (taker) => {
  const keys = settingsOf(taker).flatMap(({ key, formerly }) => [key, formerly ?? []].flat());
  expect(keys).toEqual([...new Set(keys)]);
});

it('gives the options their types', () => {
  type Server = OptionsOf<'server'>;
  expectTypeOf<Server['dataDir']>().toEqualTypeOf<string>();
  expectTypeOf<Server['ingress']>().toEqualTypeOf<'on' | 'off' | undefined>();
  expectTypeOf<Server['auditWebhookBatchMaxWait']>().toEqualTypeOf<number | undefined>();
  expectTypeOf<Server>().not.toHaveProperty('maxPods');
  expectTypeOf<OptionsOf<'up'>>().not.toHaveProperty('cloudProvider');
});

it('writes the options that a taker knows as its flags', () => {
  const options = {
    ...{
      tlsSan: ['a', 'b'],
      join: [],
      name: undefined,
      maxPods: 5,
      disableScheduler: true,
      disableControllerManager: false,
    },
    ...{ backupInterval: 90_000, auditLogBatchMaxWait: 1001, historyMaxSize: 2 ** 30, auditLogCompress: false },
    pointInTimeRetention: 7_200_000,
  };
  expect(flagsFor('server', options).join(' ')).toBe(
    '--tls-san a --tls-san b --disable-scheduler --backup-interval 90s --audit-log-batch-max-wait 1001ms --history-max-size 1024Mi --audit-log-compress=false --history-retention 2h',
  );
});

const keys = (wanted: (setting: (typeof settings)[number]) => boolean): readonly string[] => [
  ...new Set(settings.filter(wanted).map(({ key }) => key)),
];

// With another order, a `--change-setting all` that stayed in a unit would act a second time after an upgrade.
it('has the shared settings of 0.3 in their order', () => {
  expect(
    keys(({ scope }) => scope === 'shared')
      .slice(0, 36)
      .join(' '),
  ).toBe(
    [
      'enable-admission-plugins disable-admission-plugins admission-control-config-file runtime-config encryption-provider-config',
      'anonymous-auth authentication-config enable-bootstrap-token-auth oidc-issuer-url oidc-client-id oidc-ca-file',
      'oidc-username-claim oidc-username-prefix oidc-groups-claim oidc-groups-prefix oidc-signing-algs oidc-required-claim',
      'authentication-token-webhook-config-file authentication-token-webhook-version requestheader-client-ca-file',
      'requestheader-allowed-names requestheader-username-headers requestheader-uid-headers requestheader-group-headers',
      'requestheader-extra-headers-prefix authorization-config authorization-mode authorization-webhook-config-file',
      'authorization-webhook-version disable-scheduler disable-controller-manager scheduler-config load-balancer ingress',
      'gateway-api cloud-provider',
    ].join(' '),
  );
});

it('restores no key that describes one machine or one start', () => {
  expect(
    keys(({ key }) => settingsWithKey(key).some(({ backup }) => backup === 'never'))
      .toSorted()
      .join(' '),
  ).toBe(
    'advertise-address change-setting data-dir etcd-listen join listen name node-external-ip node-ip node-name peer-listen pod-cidr shared-listen token token-file virtual-address',
  );
});
