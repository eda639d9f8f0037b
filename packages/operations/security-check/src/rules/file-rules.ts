import type { FileFact, FileRole } from '../facts/security-facts.ts';
import { fail, inapplicable, notApplicable, notVisible, passFor, type Rule, repeating, type Verdict } from '../rule.ts';

/** One file has the keys of a node's kubelet and proxy, and the CAs that they trust. */
const [nodeMode, nodeOwner] = pair('4.1.5', '4.1.6', 'node credential', 'Credentials of the kubelet', 0o600);

/** Checks of the modes and owners of files. */
export const fileRules: readonly Rule[] = [
  ...inapplicable('members are processes without pod manifests', {
    '1.1.1': 'The manifest of the API server is private',
    '1.1.2': 'The manifest of the API server belongs to root',
    '1.1.3': 'The manifest of the controllers is private',
    '1.1.4': 'The manifest of the controllers belongs to root',
    '1.1.5': 'The manifest of the scheduler is private',
    '1.1.6': 'The manifest of the scheduler belongs to root',
    '1.1.7': 'The manifest of the store is private',
    '1.1.8': 'The manifest of the store belongs to root',
  }),
  ...pair('1.1.9', '1.1.10', 'cni', 'Network configurations of nodes', 0o600),
  ...pair('1.1.11', '1.1.12', 'store', "Directories with the store's data", 0o700),
  ...pair('1.1.13', '1.1.14', 'administrator', "The administrator's kubeconfig", 0o600),
  ...pair('1.1.15', '1.1.16', 'scheduler', 'Credentials of the scheduler', 0o600),
  ...pair('1.1.17', '1.1.18', 'controllers', 'Credentials of the controllers', 0o600),
  { id: '1.1.19', title: 'Directories with keys belong to root', judge: (facts) => ownedBy(facts, 'pki') },
  { id: '1.1.20', title: 'Only root changes certificates', judge: (facts) => atMost(facts, 'certificate', 0o644) },
  { id: '1.1.21', title: 'Only root reads keys', judge: (facts) => atMost(facts, 'key', 0o600) },
  {
    id: '4.1.1',
    // The benchmark asks for 600. systemd shows every unit to all users, so secrets are in the other files.
    title: 'Files of the systemd services: at most mode 600, units 644',
    judge: (facts) => atMost(facts, 'service', 0o600),
  },
  { id: '4.1.2', title: 'Files of the systemd services: owned by root', judge: (facts) => ownedBy(facts, 'service') },
  repeating(nodeMode, '4.1.3', 'Credentials of the service proxy: at most mode 600'),
  repeating(nodeOwner, '4.1.4', 'Credentials of the service proxy: owned by root'),
  nodeMode,
  nodeOwner,
  repeating(nodeMode, '4.1.7', "The kubelet's CAs: at most mode 600"),
  repeating(nodeOwner, '4.1.8', "The kubelet's CAs: owned by root"),
  ...inapplicable('the kubelet has flags and no configuration file', {
    '4.1.9': "The kubelet's configuration is private",
    '4.1.10': "The kubelet's configuration belongs to root",
  }),
];

type Facts = Parameters<Rule['judge']>[0];

function pair(modeId: string, ownerId: string, role: FileRole, what: string, most: number): readonly [Rule, Rule] {
  return [
    { id: modeId, title: `${what}: at most mode ${octal(most)}`, judge: (facts) => atMost(facts, role, most) },
    { id: ownerId, title: `${what}: owned by root`, judge: (facts) => ownedBy(facts, role) },
  ];
}

/** The owner's own bits do not matter, so directories and files can have one limit. */
function atMost(facts: Facts, role: FileRole, most: number): Verdict {
  return judged(facts, role, ({ path, mode }) => (mode & ~((path.endsWith('.service') ? 0o644 : most) | 0o700)) === 0, {
    found: ({ path, mode }) => `${path} has mode ${octal(mode)}`,
    remedy: most === 0o644 ? 'chmod go-w' : 'chmod go-rwx',
  });
}

function ownedBy(facts: Facts, role: FileRole): Verdict {
  return judged(facts, role, ({ uid }) => facts.owners.includes(uid), {
    found: ({ path, uid }) => `${path} belongs to user ${uid}`,
    remedy: 'chown root:root',
  });
}

function judged(
  { files }: Facts,
  role: FileRole,
  isRight: (file: FileFact) => boolean,
  texts: { readonly found: (file: FileFact) => string; readonly remedy: string },
): Verdict {
  if (!files) return notVisible;
  const those = files.filter((file) => file.role === role);
  if (those.length === 0) return notApplicable('this machine has no such files');
  const wrong = those.filter((file) => !isRight(file));
  const [first] = wrong;
  if (!first) return passFor(those.length, 'file');
  const more = wrong.length > 1 ? `, and ${wrong.length - 1} more` : '';
  return fail(texts.found(first) + more, `${texts.remedy} ${wrong.map(({ path }) => path).join(' ')}`);
}

function octal(mode: number): string {
  return mode.toString(8);
}
