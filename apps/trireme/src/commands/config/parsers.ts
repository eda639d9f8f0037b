import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { checkRepositoryUrl } from '@trireme/adapter-restic';
import { admissionPluginNames, authorizerTypes, readAuditPolicy } from '@trireme/apiserver';
import { messageOf, nearNames } from '@trireme/base';
import { signatureAlgorithms } from '@trireme/ports';
import { settings, type TypeValues } from '@trireme/settings';
import { InvalidArgumentError } from 'commander';
import {
  clusterPodRange,
  hostName,
  ipAddresses,
  listenAddress,
  loadBalancerAddresses,
  memberAddress,
  nodePodRange,
  podRanges,
  proxyUrl,
  ranges,
  serviceRange,
  virtualAddress,
} from '../options/addresses.ts';
import { clusterName, domain, machineName } from '../options/names.ts';
import { duration, recordSize, timeout } from '../options/numbers.ts';
import { absoluteFile, directory } from '../options/paths.ts';
import { nonEmpty, repeated } from '../options/repeated.ts';
import { amount, bySignal, labels, pids, reservedResources, runtimeSocket, taints, threshold } from './node-values.ts';

/** `before` is the value of earlier uses of the flag. */
type Parsers = {
  readonly [Type in keyof TypeValues]: (text: string, before: TypeValues[Type]) => TypeValues[Type];
};

/** The parser of each type in the table of settings. */
export const parsers: Parsers = {
  switch: trueOrFalse,
  boolean: trueOrFalse,
  text: nonEmpty,
  secret: (text) => text,
  names: list,
  ...{ duration, timeout, interval, age, durationText, rate, pids, size: recordSize },
  ...{ directory, file: absoluteFile, input: nonEmpty, auditPolicy, cloudModule },
  output: (text) => (text === '-' ? text : resolve(nonEmpty(text))),
  ...{ clusterName, machineName, domain, host: hostName, listenAddress, ipAddresses, virtualAddress, proxyUrl },
  ...{ podRange: clusterPodRange, podRanges, nodePodRange, serviceRange, ranges, loadBalancer: loadBalancerAddresses },
  listenAddresses: repeated(listenAddress),
  mounts: (text, before = []) => (text === 'none' ? [] : [...before, directory(text)]),
  hosts: repeated(hostName),
  members: repeated(memberAddress),
  algorithms: namesOf(signatureAlgorithms),
  authorizers: namesOf(authorizerTypes),
  ...{ claims, plugins, repository, etcdUrls, etcdPrefix, portRange, email, httpsUrl },
  sharedFlags: (text, before = []) => [...before, ...text.split(',').map(sharedFlag)],
  ...{ labels, taints, reserved: reservedResources, socket: runtimeSocket },
  thresholds: bySignal('<', 'memory.available<100Mi', threshold),
  amounts: bySignal('=', 'nodefs.available=500Mi', amount),
  gracePeriods: bySignal('=', 'memory.available=90s', duration),
};

function trueOrFalse(text: string): boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  throw new InvalidArgumentError('Give true or false.');
}

/** Keeps the text, because it goes into one of Kubernetes' configurations. */
function durationText(text: string): string {
  duration(text);
  return text;
}

/** Accepts a list of known names, separated by commas. */
function namesOf(known: readonly string[]): (text: string) => string {
  return (text) => {
    const unknown = text.split(',').find((name) => !known.includes(name));
    if (unknown === undefined) return text;
    throw new InvalidArgumentError(`There is no '${unknown}'. Choose from ${known.join(', ')}.`);
  };
}

/** As kube-apiserver: names are separated by commas, and a repeated option adds to them. */
function list(text: string, before?: string): string {
  for (const name of text.split(',')) nonEmpty(name);
  return before === undefined ? text : `${before},${text}`;
}

function claims(text: string, before: readonly string[] = []): readonly string[] {
  if (/^[^=]+=/.test(text)) return [...before, text];
  throw new InvalidArgumentError('Give a claim and its value, like hd=example.com.');
}

/** A repeated flag adds to the list, as in kube-apiserver. */
function plugins(text: string, before: readonly string[] = []): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !admissionPluginNames.includes(name));
  if (unknown === undefined) return [...before, ...names];
  throw new InvalidArgumentError(`There is no plugin '${unknown}'. Choose from ${admissionPluginNames.join(', ')}.`);
}

/** Reads the policy, so that a wrong one ends the command and not the servers that it starts. */
function auditPolicy(text: string): string {
  const path = absoluteFile(text);
  try {
    readAuditPolicy(readFileSync(path));
  } catch (error) {
    throw new InvalidArgumentError(`loading audit policy file: ${messageOf(error)}: from file ${path}`);
  }
  return path;
}

function portRange(text: string): string {
  const [, from = 0, to = 0] = /^(\d+)-(\d+)$/.exec(text)?.map(Number) ?? [];
  if (from >= 1 && from <= to && to <= 65_535) return `${from}-${to}`;
  throw new InvalidArgumentError('Give the first and the last port, like 30000-32767.');
}

function rate(text: string): number {
  const value = Number(text);
  if (/^\d+(\.\d+)?$/.test(text) && value >= 0.001 && value <= 1_000_000) return value;
  throw new InvalidArgumentError('Give a number from 0.001 to 1000000.');
}

/** The names of backups have whole seconds. */
function interval(text: string): number {
  const ms = text === 'off' ? 0 : duration(text);
  if (ms === 0 || ms >= 1000) return ms;
  throw new InvalidArgumentError('Give at least 1s, or off.');
}

function repository(text: string): string {
  try {
    checkRepositoryUrl(text);
    return text;
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

/** A duration that may be in days. */
function age(text: string): number {
  const [, days] = /^(\d{1,4}(?:\.\d+)?)d$/.exec(text) ?? [];
  const ms = days ? Number(days) * 86_400_000 : duration(text);
  if (ms === 0 || (ms >= 600_000 && ms < 10_000 * 86_400_000)) return Math.round(ms);
  throw new InvalidArgumentError('Give at least 10m, like 12h or 30d, or 0.');
}

function cloudModule(text: string): string {
  if (text === 'external') return text;
  if (!existsSync(text)) throw new InvalidArgumentError('Give external, or the path of a JavaScript module.');
  return absoluteFile(text);
}

function etcdUrls(text: string, before: readonly string[] = []): readonly string[] {
  const urls = text.split(',').map((each) => each.trim().replace(/\/$/, ''));
  if (urls.every((url) => /^https?:\/\/[^/@?#]+:\d+$/.test(url) && URL.canParse(url)))
    return [...new Set([...before, ...urls])];
  throw new InvalidArgumentError(
    'Give URLs with a scheme and a port, like https://10.0.0.1:2379,https://10.0.0.2:2379.',
  );
}

/** lego names a directory by the address. */
function email(text: string): string {
  if (/^[\w.+'=%-]+@[a-z\d-]+(\.[a-z\d-]+)+$/i.test(text)) return text;
  throw new InvalidArgumentError('Give one address, like ann@example.com.');
}

function httpsUrl(text: string): string {
  if (/^https:\/\/[^/@\s]+(\/\S*)?$/.test(text) && URL.canParse(text)) return new URL(text).href;
  throw new InvalidArgumentError('Give a URL that starts with https://, without a password.');
}

function etcdPrefix(text: string): string {
  const path = text.replace(/^\/+|\/+$/g, '');
  if (path !== '') return `/${path}`;
  throw new InvalidArgumentError('Give a path below the root, like /shop.');
}

function sharedFlag(text: string): string {
  const flag = text.trim().replace(/^--/, '');
  const known = settings.filter(({ scope }) => scope === 'shared').map(({ key }) => key);
  if (flag === 'all' || known.includes(flag)) return flag;
  const [near] = nearNames(flag, known);
  throw new InvalidArgumentError(
    `'${flag}' is not a shared setting that can change. ${near ? `Did you mean ${near}?` : `Choose from ${known.join(', ')}.`}`,
  );
}
