import type { SecurityFacts } from '../facts/security-facts.ts';
import { decide, fail, ifFound, notMeasured, passFor, type Rule, type Verdict } from '../rule.ts';
import { authorizersOf, withoutAlwaysAllow } from './api-server-rules.ts';
import { type Holder, holdersOf, type Right, rolesWithWildcards } from './holders-of.ts';

const writing = ['create', 'update', 'patch'];

/** Checks of who may do what. A right that everyone has fails; other holders are left to the user. */
export const rightsRules: readonly Rule[] = [
  held('5.1.1', 'Nobody is cluster-admin without need', 'do everything', [['*', ['*'], ['*']]]),
  held(
    '5.1.2',
    'Few can read Secrets',
    'read Secrets',
    [['', ['secrets'], ['get', 'list', 'watch']]],
    'strangersReadSecrets',
  ),
  {
    id: '5.1.3',
    title: 'Roles name what they allow',
    judge: ({ objects }) =>
      ifFound(rolesWithWildcards(objects), (names) =>
        decide(`roles with wildcards: ${names}`, 'list the groups, resources and verbs that are used'),
      ) ?? passFor(objects.clusterRoles.length + objects.roles.length, 'role'),
  },
  held(
    '5.1.4',
    'Few can create pods',
    'create pods or write workloads',
    [
      ['', ['pods'], ['create']],
      ['', ['replicationcontrollers'], writing],
      ['apps', ['daemonsets', 'deployments', 'replicasets', 'statefulsets'], writing],
      ['batch', ['cronjobs', 'jobs'], writing],
    ],
    'strangersCreatePods',
  ),
  {
    id: '5.1.7',
    title: 'system:masters is for emergencies',
    judge: () =>
      decide(
        'admin.kubeconfig is of system:masters, whose rights no role limits',
        'keep it for emergencies, and give people roles of their own',
      ),
  },
  held('5.1.8', 'Few can take over rights', 'bind, escalate or impersonate', [
    ['rbac.authorization.k8s.io', ['clusterroles', 'roles'], ['bind', 'escalate']],
    ['', ['users', 'groups', 'serviceaccounts'], ['impersonate']],
    // Constrained impersonation has a verb for each kind of identity.
    [
      'authentication.k8s.io',
      ['users', 'groups', 'serviceaccounts', 'nodes'],
      ['user-info', 'serviceaccount', 'arbitrary-node', 'associated-node'].map((mode) => `impersonate:${mode}`),
    ],
  ]),
  held('5.1.9', 'Few can create persistent volumes', 'create persistent volumes', [
    ['', ['persistentvolumes'], ['create']],
  ]),
  held('5.1.10', 'Few can reach kubelets through the API', 'use nodes/proxy', [
    ['', ['nodes/proxy'], ['get', ...writing, 'delete']],
  ]),
  held('5.1.11', 'Few can approve certificates', 'approve certificates', [
    ['certificates.k8s.io', ['certificatesigningrequests/approval'], ['update', 'patch']],
  ]),
  held('5.1.12', 'Few can change webhooks', 'change admission webhooks', [
    [
      'admissionregistration.k8s.io',
      ['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'],
      [...writing, 'delete', 'deletecollection'],
    ],
  ]),
  held('5.1.13', 'Few can issue tokens', 'issue tokens', [['', ['serviceaccounts/token'], ['create']]]),
];

/** `review`: the access review that confirms that every user has the right. */
function held(
  id: string,
  title: string,
  action: string,
  rights: readonly Right[],
  review?: 'strangersReadSecrets' | 'strangersCreatePods',
): Rule {
  const textOf = ({ subject, binding }: Holder): string => `${subject} (${binding})`;
  const judge = (facts: SecurityFacts): Verdict => {
    const { objects } = facts;
    const authorizers = facts.members.flatMap(authorizersOf);
    if (authorizers.includes('AlwaysAllow')) return fail(`every user may ${action}`, withoutAlwaysAllow);
    const holders = holdersOf(objects, rights);
    const open = ifFound(holders.filter(({ isEveryone }) => isEveryone).map(textOf), (names) =>
      fail(`may ${action}: ${names}`, 'bind the role to single users or service accounts, not to all of them'),
    );
    if (open) return open;
    if (review && facts.rights[review])
      return fail(`every user may ${action}`, 'correct the authorizer that allows it');
    return (
      ifFound(holders.map(textOf), (names) =>
        decide(`may ${action}: ${names}`, 'remove the right from the subjects that do not need it'),
      ) ??
      (authorizers.includes('Webhook')
        ? notMeasured('no role grants more than in a new cluster, but the authorization webhook can')
        : passFor(objects.clusterRoleBindings.length + objects.roleBindings.length, 'binding'))
    );
  };
  return { id, title, judge };
}
