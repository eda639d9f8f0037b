import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { readRegistriesFile } from './registries-file.ts';

function read(text: string) {
  const directory = mkdtempSync(join(tmpdir(), 'registries-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'ca.crt'), rootCertificates[0] ?? '');
  writeFileSync(join(directory, 'r.yaml'), text);
  return readRegistriesFile(join(directory, 'r.yaml'));
}

it('adds the files beside the settings, and names those that nodes must have', () => {
  const { data, warnings } = read(
    'configs: {a.test: {tls: {ca_file: ./ca.crt}}, b.test: {tls: {ca_file: /no/ca.crt}}}',
  );
  expect(Object.keys(data)).toEqual(['registries.yaml', '__ca.crt']);
  expect(warnings).toEqual(['/no/ca.crt is not on this machine, so each node must have it']);
});

it.each([
  ['mirror: {a.test: }', 'it has no entry below mirrors or configs; mirror is unknown'],
  ['configs: {a.test: {tls: {ca_file: lost.crt}}}', 'lost.crt does not exist'],
  ['configs: {a.test: {tls: {ca_file: r.yaml}}}', 'r.yaml must be a readable file with a certificate'],
  ['configs: {a.test: {tls: {cert_file: ./ca.crt, key_file: ca.crt}}}', 'with a private key without a passphrase'],
])('refuses %s', (text, message) => {
  expect(() => read(text)).toThrow(message);
});
