/**
 * The state of automatic certificates. Their controller writes it; nodes, `status` and `why` read it.
 *
 * @example
 * import { acmeStateMap, readAcmeState } from '@trireme/rules/acme';
 *
 * const { certificates } = readAcmeState(view.get(configmaps, acmeStateMap.name, acmeStateMap.namespace));
 */
export {
  type AcmeCertificate,
  type AcmeState,
  acmeProblemOf,
  acmeRetryCommand,
  acmeStateMap,
  readAcmeState,
  tlsEntriesOf,
  tlsSecretName,
  wildcardOf,
} from './acme-state.ts';
