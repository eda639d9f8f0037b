import type { WriteContext } from '../registry/write-request.ts';
import type { RequestContext } from '../request/context.ts';
import type { WriteOptions } from '../request/write-options.ts';

/** The user and the options of a write. */
export function writeContextOf(context: RequestContext, options: WriteOptions): WriteContext {
  const { request, query, user, warnings, auditAnnotations } = context;
  const fieldManager = options.fieldManager || defaultManager(request.headers['user-agent']);
  const fieldValidation = query.get('fieldValidation');
  const sent = {
    ...(options.dryRun && { dryRun: ['All'] }),
    ...(options.fieldManager !== '' && { fieldManager: options.fieldManager }),
    ...(fieldValidation && { fieldValidation }),
  };
  return { user, warnings, auditAnnotations, dryRun: options.dryRun, options: sent, fieldManager };
}

/** As upstream, the program name in the user agent. */
function defaultManager(userAgent = ''): string {
  const name = userAgent.split('/', 1)[0] ?? '';
  return name.replaceAll(/[^ -~]/g, '').slice(0, 128) || 'unknown';
}
