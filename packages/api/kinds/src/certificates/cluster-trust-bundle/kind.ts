import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { clustertrustbundles } from '@trireme/schema/resources';
import type { ClusterTrustBundle } from '@trireme/schema/types/certificates/v1';
import { nameColumn, orNone } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustFit } from '../../field-rules.ts';
import { readablePemBlocks } from '../pem.ts';
import { trustBundleNameRule, validateSignerName } from '../validate-signer-name.ts';

const maxBundleBytes = 2 ** 20;
const path = fieldPath('spec', 'trustBundle');
const invalid = (detail: string) => fieldErrors.invalid(path, '<value omitted>', detail);

/** Admission reads the certificates themselves, since that takes cryptography. */
function validateAnchors(text: string): Findings {
  if (text.length > maxBundleBytes) return [fieldErrors.tooLong(path, maxBundleBytes)];
  const blocks = readablePemBlocks(text);
  if (blocks.length === 0) return [invalid('at least one trust anchor must be provided')];
  const malformed = blocks.flatMap(({ label, hasHeaders }, i) => {
    if (label !== 'CERTIFICATE') return [invalid(`entry ${i} has bad block type: ${label}`)];
    return hasHeaders ? [invalid(`entry ${i} has PEM block headers`)] : [];
  });
  if (malformed.length > 0) return malformed;
  return [...Map.groupBy(blocks.keys(), (i) => blocks[i]?.base64).values()]
    .filter((indices) => indices.length > 1)
    .map((indices) => invalid(`duplicate trust anchor (indices [${indices.join(' ')}])`));
}

function* validate({ metadata, spec: { signerName = '', trustBundle } }: ClusterTrustBundle): Findings {
  if (metadata.name) yield* mustFit(trustBundleNameRule(signerName), fieldPath('metadata', 'name'), metadata.name);
  if (signerName !== '') yield* validateSignerName(signerName, fieldPath('spec', 'signerName'));
  yield* validateAnchors(trustBundle);
}

export const clusterTrustBundleKind = defineKind<ClusterTrustBundle>({
  ref: clustertrustbundles,
  nameRule: 'path-segment',
  unconditionalUpdate: false,
  validate,
  immutable: ['spec.signerName'],
  selectableFields: { 'spec.signerName': ({ spec }) => spec.signerName },
  columns: [
    nameColumn,
    { name: 'SignerName', description: 'The signer that uses these CAs.', cell: ({ spec }) => orNone(spec.signerName) },
  ],
});
