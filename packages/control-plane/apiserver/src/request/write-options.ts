import { statusErrors, validatePatchOptions, validateWriteOptions } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { contentTypeOf, type FieldValidation } from './body.ts';
import type { RequestContext } from './context.ts';
import { isTrue } from './query-values.ts';

/** The options of a write, from its query. */
export interface WriteOptions {
  readonly dryRun: boolean;
  /** '' if the client sent none. */
  readonly fieldManager: string;
  readonly validation: FieldValidation;
  /** For server-side apply: take over fields of other managers. */
  readonly force: boolean;
}

const optionsKinds: Readonly<Record<string, string>> = {
  create: 'CreateOptions',
  update: 'UpdateOptions',
  patch: 'PatchOptions',
};

/**
 * Reads the options of a create, update or patch. Throws 422 if they are invalid. The options of a deletion are in its
 * body.
 */
export function writeOptionsOf({ query, info, request }: RequestContext): WriteOptions {
  const fieldManager = query.get('fieldManager') ?? '';
  const fieldValidation = query.get('fieldValidation') ?? '';
  const dryRun = query.getAll('dryRun');
  const force = query.has('force') ? isTrue(query.get('force')) : undefined;
  const kind = getOwn(optionsKinds, info.verb);
  if (kind) {
    const given = { fieldManager, fieldValidation, dryRun, force };
    const errors =
      info.verb === 'patch'
        ? validatePatchOptions(given, contentTypeOf(request).startsWith('application/apply-patch'))
        : validateWriteOptions(given);
    if (errors.length > 0) throw statusErrors.invalid({ group: 'meta.k8s.io', kind }, '', errors);
  }
  const validation = (fieldValidation || 'Warn') as FieldValidation;
  return { dryRun: dryRun.length > 0, fieldManager, validation, force: force === true };
}
