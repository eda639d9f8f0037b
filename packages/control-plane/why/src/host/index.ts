/**
 * Explains objects of a running cluster. It only reads, with the permissions of the transport, and works with any Kubernetes API.
 *
 * @example
 * import { askWhy, parseSubject } from '@trireme/why/host';
 *
 * const { state, causes } = await askWhy({ transport, time }, { ...parseSubject('deploy/web'), namespace: 'shop' });
 */
export { askWhy } from './ask-why.ts';
export { scanForProblems } from './scan.ts';
export { parseSubject } from './subject.ts';
export { watchWhy } from './watch-why.ts';
