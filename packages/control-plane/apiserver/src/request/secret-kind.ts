import type { Kind } from '@trireme/kinds';

/** Errors and log lines about an object of this kind must not quote its values. */
export const isSecretKind = ({ ref }: Kind): boolean => ref.group === '' && ref.kind === 'Secret';
