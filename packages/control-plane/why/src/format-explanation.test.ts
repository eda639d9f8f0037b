import { pods, secrets } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { type Finding, failing, named, notFound } from './finding.ts';
import { formatExplanation } from './format-explanation.ts';
import { kubectlOn } from './wording.ts';

const web = named(pods, 'web', 'shop');
const format = (finding: Finding, unread: string[] = []): string =>
  formatExplanation({ apiVersion: 'trireme.dev/v1alpha1', kind: 'Explanation', ...finding, unread });

it('draws the causes, and gives the deepest next steps once', () => {
  const causes = [
    notFound(named(secrets, 'db', 'shop'), { details: ['below'] }),
    notFound(named(secrets, 'db', 'other')),
  ];
  expect(
    format(failing(web, 'Test', 'fails', { details: ['above'], causes, next: 'Unused.' }), ['nodes (forbidden)']),
  ).toBe(`pod/web fails
│  above
├─ secret/db does not exist
│     below
└─ secret/db in other does not exist

Next: Create the Secret "db", or correct the name.

Could not read: nodes (forbidden)
`);
});

it('sums up many nodes by filter', () => {
  const nodes = Array.from({ length: 5000 }, (_, at) => ({
    node: `n${at}`,
    filter: at ? 'Fit' : 'Taint',
    message: `${at} free`,
  }));
  expect(format(failing(web, 'Test', 'fails', { nodes }))).toBe(`pod/web fails
   n0                        Taint  0 free
   n1, n2, n3 and 4996 more  Fit    the first: 1 free
`);
});

it('keeps control characters of a log from the terminal', () => {
  const details = ['\u001b[31mred\u001b[0m\u001b[2J\nNext: lie'];
  expect(format(failing(web, 'Test', 'fails', { details }))).toBe('pod/web fails\n   red [2J Next: lie\n');
});

it('quotes names in commands', () => {
  expect(kubectlOn(named(secrets, "a'; $(b)", 'shop'), 'edit')).toBe(`kubectl edit 'secret/a'\\''; $(b)' -n shop`);
});
