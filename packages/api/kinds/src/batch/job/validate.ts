import {
  dnsLabelErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  selectorOf,
  validateLabelSelector,
} from '@trireme/api-machinery';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { Findings } from '../../field-rules.ts';
import { controllerUidLabel, jobNameLabel, legacyControllerUidLabel, legacyJobNameLabel } from './prepare.ts';
import { validateJobTemplateSpec } from './validate-spec.ts';

/** The labels and the selector that the server generated must not contradict labels that the user has set. */
export function* validateGeneratedSelector({ metadata, spec }: Job): Findings {
  if (spec.manualSelector || !spec.selector) return;
  const { uid = '', name = '' } = metadata;
  if (uid === '') yield fieldErrors.required('metadata.uid');
  const expected = {
    [legacyControllerUidLabel]: uid,
    [legacyJobNameLabel]: name,
    [controllerUidLabel]: uid,
    [jobNameLabel]: name,
  };
  const labels = spec.template.metadata?.labels ?? {};
  const path = fieldPath('spec', 'template', 'metadata', 'labels');
  for (const [key, value] of Object.entries(expected)) {
    const message = `must be '${value}'`;
    if (labels[key] === undefined) yield fieldErrors.required(path.key(key), message);
    else if (labels[key] !== value) yield fieldErrors.invalid(path.key(key), labels, message);
  }
  if (validateLabelSelector(spec.selector, path).length === 0 && !selectorOf(spec.selector).matches(expected)) {
    yield fieldErrors.invalid('spec.selector', spec.selector, '`selector` not auto-generated');
  }
}

function* validateSelector({ spec: { selector, template } }: Job, path: FieldPath): Findings {
  if (!selector) yield fieldErrors.required(path.child('selector'));
  const findings = validateLabelSelector(selector, path.child('selector'));
  yield* findings;
  const labels = template.metadata?.labels;
  // An absent selector matches nothing.
  if (findings.length === 0 && !selectorOf(selector).matches(labels ?? {})) {
    const message = '`selector` does not match template `labels`';
    yield fieldErrors.invalid(path.child('template', 'metadata', 'labels'), labels ?? null, message);
  }
}

export function* validateJob(job: Job): Findings {
  const path = fieldPath('spec');
  const { name = '' } = job.metadata;
  yield* validateJobTemplateSpec(job.spec, path);
  yield* validateSelector(job, path);
  const { completionMode, completions = 0 } = job.spec;
  if (completionMode !== 'Indexed' || completions <= 0) return;
  const longest = `${name}-${completions - 1}`;
  if (dnsLabelErrors(longest).length > 0) {
    const message = `will not able to create pod with invalid DNS label: ${longest}`;
    yield fieldErrors.invalid('metadata.name', name, message);
  }
}
