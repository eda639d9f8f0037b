import { expect, it } from 'vitest';
import { parsePodSecurityConfiguration } from './pod-security-configuration.ts';

const apiVersion = 'pod-security.admission.config.k8s.io/v1';
const kind = 'PodSecurityConfiguration';

it('fills what a configuration leaves out', () => {
  const parsed = parsePodSecurityConfiguration({
    apiVersion,
    kind,
    defaults: { enforce: 'baseline', 'enforce-version': 'v1.30', warn: '' },
    exemptions: { namespaces: ['kube-system'] },
  });
  const privileged = { level: 'privileged', version: 'latest' };
  expect(parsed).toEqual({
    defaults: { enforce: { level: 'baseline', version: 30 }, warn: privileged, audit: privileged },
    exemptions: { namespaces: ['kube-system'], usernames: [], runtimeClasses: [] },
  });
});

it('names all invalid fields', () => {
  const invalid = {
    apiVersion,
    kind,
    defaults: { enforce: 'strict', level: 'baseline' },
    exemptions: { namespaces: ['a', 'a', 'A'], usernames: [''] },
  };
  expect(() => parsePodSecurityConfiguration(invalid)).toThrow(
    /defaults\.level: Forbidden.*defaults\.enforce: Invalid value: "strict".*namespaces\[1\]: Duplicate value: "a".*namespaces\[2\]: Invalid value: "A".*username must not be empty/,
  );
  expect(() => parsePodSecurityConfiguration({ apiVersion: 'v1', kind })).toThrow(
    `of ${apiVersion}, got ${kind} of v1`,
  );
});
