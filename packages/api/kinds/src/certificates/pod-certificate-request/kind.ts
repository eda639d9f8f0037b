import { dnsSubdomainErrors, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { podcertificaterequests } from '@trireme/schema/resources';
import type { PodCertificateRequest } from '@trireme/schema/types/certificates/v1';
import { formatLabels, nameColumn } from '../../cells.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import { type Findings, mustFit } from '../../field-rules.ts';
import { fill, over } from '../../fill.ts';
import {
  longestPodCertificateSeconds,
  shortestPodCertificateSeconds,
  validateUserAnnotations,
} from '../pod-certificate-rules.ts';
import { validateSignerName } from '../validate-signer-name.ts';
import { decisionOf, validateDecision } from './validate-status.ts';

const maxUidBytes = 128;
const maxRequestBytes = 10 * 1024;

/** Admission reads the key, since that takes cryptography. */
function* validateCreate({ spec }: PodCertificateRequest): Findings {
  const path = fieldPath('spec');
  yield* validateSignerName(spec.signerName, path.child('signerName'));
  yield* validateUserAnnotations(spec.unverifiedUserAnnotations ?? {}, path.child('unverifiedUserAnnotations'));
  for (const party of ['pod', 'serviceAccount', 'node'] as const) {
    yield* mustFit(dnsSubdomainErrors, path.child(`${party}Name`), spec[`${party}Name`]);
    const uid = spec[`${party}UID`];
    if (uid === '') yield fieldErrors.invalid(path.child(`${party}UID`), uid, 'must not be empty');
    if (uid.length > maxUidBytes) yield fieldErrors.tooLong(path.child(`${party}UID`), maxUidBytes);
  }
  const seconds = spec.maxExpirationSeconds ?? 0;
  const [least, most] = [shortestPodCertificateSeconds, longestPodCertificateSeconds(spec.signerName)];
  if (seconds < least || seconds > most) {
    yield fieldErrors.invalid(path.child('maxExpirationSeconds'), seconds, `must be in the range [${least}, ${most}]`);
  }
  if (spec.stubPKCS10Request === '') {
    const message = 'exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set';
    yield fieldErrors.invalid(path, undefined, message);
  } else if (spec.stubPKCS10Request.length * 0.75 > maxRequestBytes + 2) {
    yield fieldErrors.tooLong(path.child('stubPKCS10Request'), maxRequestBytes);
  }
}

export const podCertificateRequestKind = defineKind<PodCertificateRequest>({
  ref: podcertificaterequests,
  hasStatus: true,
  unconditionalUpdate: false,
  defaults: (request) => over(request, 'spec', (spec) => fill(spec, { maxExpirationSeconds: 86_400 })),
  prepareForStatusUpdate: keepMetadata,
  validateCreate,
  immutable: ['spec'],
  validateStatusUpdate: validateDecision,
  selectableFields: {
    'spec.signerName': ({ spec }) => spec.signerName,
    'spec.podName': ({ spec }) => spec.podName,
    'spec.nodeName': ({ spec }) => spec.nodeName,
  },
  columns: [
    nameColumn,
    { name: 'PodName', description: 'The pod that gets the certificate.', cell: ({ spec }) => spec.podName },
    { name: 'ServiceAccountName', description: "The pod's account.", cell: ({ spec }) => spec.serviceAccountName },
    { name: 'NodeName', description: "The pod's node.", cell: ({ spec }) => spec.nodeName },
    { name: 'SignerName', description: 'The signer that the request is for.', cell: ({ spec }) => spec.signerName },
    { name: 'State', description: "The signer's decision.", cell: (request) => decisionOf(request) ?? 'Pending' },
    {
      name: 'UnverifiedUserAnnotations',
      description: "What the pod's author tells the signer.",
      wide: true,
      cell: ({ spec }) => formatLabels(spec.unverifiedUserAnnotations),
    },
  ],
});
