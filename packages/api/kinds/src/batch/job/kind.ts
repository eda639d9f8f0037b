import { fieldPath } from '@trireme/api-machinery';
import { jobs } from '@trireme/schema/resources';
import { defineKind } from '../../define-kind.ts';
import { jobColumns } from './columns.ts';
import { defaultJob } from './defaults.ts';
import { prepareJob } from './prepare.ts';
import { validateGeneratedSelector, validateJob } from './validate.ts';
import { validateJobStatus } from './validate-status.ts';
import { validateJobUpdate } from './validate-update.ts';
import { jobWarnings } from './warnings.ts';

export const jobKind = defineKind({
  ref: jobs,
  categories: ['all'],
  hasStatus: true,
  hasGeneration: true,
  orphanByDefault: true,
  defaults: defaultJob,
  prepareForCreate: prepareJob,
  validateCreate: validateGeneratedSelector,
  validate: validateJob,
  validateUpdate: validateJobUpdate,
  validateStatusUpdate: validateJobStatus,
  warnings: (job, old) => jobWarnings(job, old, job.spec, fieldPath('spec')),
  selectableFields: { 'status.successful': ({ status }) => status?.succeeded ?? 0 },
  columns: jobColumns,
});
