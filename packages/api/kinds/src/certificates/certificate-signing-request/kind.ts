import { humanDuration } from '@trireme/api-machinery';
import { certificatesigningrequests } from '@trireme/schema/resources';
import type { CertificateSigningRequest } from '@trireme/schema/types/certificates/v1';
import { ageColumn, nameColumn, orNone } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { validateSigningRequest } from './validate.ts';
import { keepDecision, validateApproval, validateIssue } from './validate-status.ts';

type Request = CertificateSigningRequest;

/** 'Approved,Issued' */
function conditionCell({ status }: Request): string {
  const has = (type: string): boolean => (status?.conditions ?? []).some((condition) => condition.type === type);
  const decision = has('Denied') ? 'Denied' : has('Approved') ? 'Approved' : 'Pending';
  return [decision, ...(has('Failed') ? ['Failed'] : []), ...(status?.certificate ? ['Issued'] : [])].join(',');
}

export const certificateSigningRequestKind = defineKind<Request>({
  ref: certificatesigningrequests,
  shortNames: ['csr'],
  nameRule: 'path-segment',
  hasStatus: true,
  prepareForUpdate: (request, old) => ({ ...request, spec: old.spec }),
  prepareForStatusUpdate: keepDecision,
  validateCreate: validateSigningRequest,
  validateStatusUpdate: validateIssue,
  subresources: {
    approval: {
      prepare: ({ metadata, status }, old) => ({
        ...old,
        metadata,
        status: { ...old.status, conditions: status?.conditions },
      }),
      validate: (request, old) => [...validateApproval(request, old)],
    },
  },
  selectableFields: { 'spec.signerName': ({ spec }) => spec.signerName },
  columns: [
    nameColumn,
    ageColumn,
    {
      name: 'SignerName',
      description: 'The signer that the request is for.',
      cell: ({ spec }) => orNone(spec.signerName),
    },
    { name: 'Requestor', description: 'The user who created the request.', cell: ({ spec }) => spec.username ?? '' },
    {
      name: 'RequestedDuration',
      description: 'How long the certificate shall be valid.',
      cell: ({ spec }) =>
        spec.expirationSeconds === undefined ? '<none>' : humanDuration(spec.expirationSeconds * 1000),
    },
    { name: 'Condition', description: 'The decision, and whether the certificate is issued.', cell: conditionCell },
  ],
});
