import type { ClaimName } from '@trireme/backup';
import { InvalidArgumentError } from 'commander';

const label = '[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?';
const subdomain = new RegExp(`^${label}(?:\\.${label})*$`);

export function clusterName(text: string): string {
  if (/^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$/.test(text)) return text;
  throw new InvalidArgumentError('Use at most 32 lower case letters, digits and dashes, like shop-1.');
}

/** The name of a node or a member: a DNS subdomain, as Kubernetes requires for a Node. */
export function machineName(text: string): string {
  if (isSubdomain(text)) return text;
  throw new InvalidArgumentError('Use lower case letters, digits, dashes and dots, like node-1.example.');
}

/** A DNS domain without a trailing dot. */
export function domain(text: string): string {
  if (isSubdomain(text)) return text;
  throw new InvalidArgumentError('Give a DNS domain in lower case, like cluster.local.');
}

export function claimName(text: string): ClaimName {
  const [, namespace, name] = /^([a-z0-9-]+)\/([a-z0-9][a-z0-9.-]*)$/.exec(text) ?? [];
  if (namespace && name) return { namespace, name };
  throw new InvalidArgumentError('Give the namespace and the name, like default/data-db-0.');
}

export function isSubdomain(text: string): boolean {
  return text.length <= 253 && subdomain.test(text);
}
