import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readMemberSettings } from './member-settings.ts';
import { derivedKeys, readPassphraseFile } from './passphrase.ts';

const directory = mkdtempSync(join(tmpdir(), 'trireme-settings-'));
afterAll(() => rmSync(directory, { recursive: true }));

function write(name: string, content: string | Uint8Array): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

describe('readMemberSettings', () => {
  it('leaves out what belongs to the machine, and writes times with their unit', () => {
    const options = {
      name: 's1',
      advertiseAddress: '10.0.0.1',
      tokenFile: write('token', 'x'),
      tlsSan: ['api'],
      pointInTimeRetention: 90_000,
    };
    expect(readMemberSettings({ ...options, config: false })).toEqual({
      flags: { 'tls-san': ['api'], 'history-retention': '90s' },
      files: [],
      keyServices: [],
    });
  });

  it('follows files that name files', () => {
    const ca = write('ca.crt', '-----BEGIN CERTIFICATE-----\n');
    const kubeconfig = write('hook.kubeconfig', 'clusters: [{cluster: {certificate-authority: ca.crt}}]');
    const first = write(
      'admission.yaml',
      `plugins: [{configuration: {kubeConfigFile: ${kubeconfig}}}, {path: admission.yaml}]`,
    );
    expect(
      readMemberSettings({ admissionControlConfigFile: first, config: false }).files.map(({ path }) => path),
    ).toEqual([first, kubeconfig, ca]);
  });

  it('takes the configuration file and the manifests, but no file that a manifest names', () => {
    mkdirSync(join(directory, 'manifests/shop'), { recursive: true });
    symlinkSync('..', join(directory, 'manifests/shop/loop'));
    const manifest = write('manifests/shop/pod.yaml', `hostPath: {path: ${write('data', 'x')}}`);
    const config = write('config.yaml', 'ingress: off');
    const { files, configFile } = readMemberSettings({ config, manifestsDir: join(directory, 'manifests') });
    expect([configFile, files.map(({ path }) => path)]).toEqual([config, [config, manifest]]);
  });

  it('names a KMS, and refuses to go on without the encryption configuration', () => {
    const file = write('kms.yaml', 'resources: [{providers: [{kms: {endpoint: "unix:///run/kms.sock"}}]}]');
    expect(readMemberSettings({ encryptionProviderConfig: file }).keyServices).toEqual(['unix:///run/kms.sock']);
    expect(() => readMemberSettings({ encryptionProviderConfig: join(directory, 'gone') })).toThrow('the file is gone');
  });
});

describe('passphrases', () => {
  it.each(['a b', 'a b\n', '\ufeffa b\r\n\r\n', Buffer.from('\ufeffa b\r\n', 'utf16le')])(
    'are read from %j',
    (content) => {
      expect(readPassphraseFile(write('passphrase', content)).text).toBe('a b');
    },
  );

  it.each([
    ['\n', 'is empty'],
    ['a\nb\n', 'several lines'],
  ])('are refused in %j', (content, message) => {
    expect(() => readPassphraseFile(write('passphrase', content))).toThrow(message);
  });

  it('of a cluster never change, because operators have written them down', () => {
    const secrets = { sealingKey: Buffer.alloc(32, 1).toString('base64') };
    expect([derivedKeys(secrets).passphrase.text, derivedKeys(secrets).password]).toMatchInlineSnapshot(`
      [
        "w17ep-kmxq4-mhja6-er5sp-jw18e-12375",
        "9c1b4d2595d98d3f933d4c44cbc57cbee8d264b98b660533b65f87468defe6e5",
      ]
    `);
  });
});
