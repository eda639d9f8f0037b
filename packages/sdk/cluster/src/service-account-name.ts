import { CodedError } from '@trireme/base';

export interface ServiceAccountName {
  readonly namespace: string;
  readonly name: string;
}

/** Reads 'shop/operator', or 'operator' for the namespace default. */
export function parseServiceAccount(text: string): ServiceAccountName {
  const [, namespace = 'default', name] = /^(?:([a-z\d-]+)\/)?([a-z\d.-]+)$/.exec(text) ?? [];
  if (name === undefined)
    throw new CodedError('bad-options', `'${text}' is not the name of a service account. Give NAMESPACE/NAME.`);
  return { namespace, name };
}
