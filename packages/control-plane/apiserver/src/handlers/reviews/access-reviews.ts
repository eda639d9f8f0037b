import { type FieldError, statusErrors } from '@trireme/api-machinery';
import {
  validateLocalSubjectAccessReview,
  validateSelfSubjectAccessReview,
  validateSubjectAccessReview,
} from '@trireme/kinds';
import type {
  LocalSubjectAccessReview,
  NonResourceAttributes,
  ResourceAttributes as ReviewAttributes,
  SelfSubjectAccessReview,
  SelfSubjectRulesReview,
  SubjectAccessReview,
  SubjectAccessReviewSpec,
  SubjectAccessReviewStatus,
} from '@trireme/schema/types/authorization/v1';
import type { UserInfo } from '../../auth/user-info.ts';
import type { Attributes } from '../../authz/authorizer.ts';
import type { ServerCore } from '../../server-core.ts';
import { actionEndpoint } from '../action-endpoint.ts';
import type { Endpoint } from '../endpoint.ts';
import { type ReviewSelectors, reviewSelectors } from './review-selectors.ts';

type AccessReviewDeps = Pick<ServerCore, 'authorizer' | 'rbac' | 'types'>;

const group = 'authorization.k8s.io';

interface AccessQuestion {
  readonly resourceAttributes?: ReviewAttributes | undefined;
  readonly nonResourceAttributes?: NonResourceAttributes | undefined;
}

/** Reviews that answer whether a user, or the client itself, may do something. */
export function accessReviewEndpoints(core: AccessReviewDeps): readonly Endpoint[] {
  const place = (kind: string, resource: string, namespaced = false) => ({
    group,
    version: 'v1',
    resource,
    namespaced,
    gvk: { group, version: 'v1', kind },
  });
  return [
    actionEndpoint<SelfSubjectAccessReview>(core, {
      ...place('SelfSubjectAccessReview', 'selfsubjectaccessreviews'),
      async perform(review, { user }) {
        refuse('SelfSubjectAccessReview', validateSelfSubjectAccessReview(review));
        return { ...review, status: await judge(core, review.spec, user) };
      },
    }),
    actionEndpoint<SubjectAccessReview>(core, {
      ...place('SubjectAccessReview', 'subjectaccessreviews'),
      async perform(review) {
        refuse('SubjectAccessReview', validateSubjectAccessReview(review));
        return { ...review, status: await judge(core, review.spec, userOf(review.spec)) };
      },
    }),
    actionEndpoint<LocalSubjectAccessReview>(core, {
      ...place('LocalSubjectAccessReview', 'localsubjectaccessreviews', true),
      async perform(given, { info }) {
        const review = {
          ...given,
          metadata: { ...given.metadata, namespace: given.metadata?.namespace || info.namespace },
        };
        refuse('LocalSubjectAccessReview', validateLocalSubjectAccessReview(review));
        if (review.spec.resourceAttributes?.namespace !== info.namespace) {
          throw statusErrors.badRequest(`spec.resourceAttributes.namespace must match namespace: ${info.namespace}`);
        }
        return { ...review, status: await judge(core, review.spec, userOf(review.spec)) };
      },
    }),
    actionEndpoint<SelfSubjectRulesReview>(core, {
      ...place('SelfSubjectRulesReview', 'selfsubjectrulesreviews'),
      async perform(review, { user }) {
        const { namespace = '' } = review.spec;
        if (namespace === '') throw statusErrors.badRequest('no namespace on request');
        return { ...review, status: rulesOf(core, user, namespace) };
      },
    }),
  ];
}

function refuse(kind: string, errors: readonly FieldError[]): void {
  if (errors.length > 0) throw statusErrors.invalid({ group, kind }, '', errors);
}

function userOf({ user = '', groups = [], uid, extra }: SubjectAccessReviewSpec): UserInfo {
  return { name: user, groups, uid, extra };
}

async function judge(
  core: AccessReviewDeps,
  question: AccessQuestion,
  user: UserInfo,
): Promise<SubjectAccessReviewStatus> {
  const selectors = reviewSelectors(question.resourceAttributes ?? {});
  const { allowed, denied, reason, error } = await core.authorizer.authorize(attributesOf(question, selectors, user));
  const evaluationError = [...(error ? [error] : []), ...selectors.problems].join('; ');
  return {
    allowed,
    ...(denied && { denied }),
    ...(reason !== '' && { reason }),
    ...(evaluationError !== '' && { evaluationError }),
  };
}

function attributesOf(
  { resourceAttributes: attributes, nonResourceAttributes }: AccessQuestion,
  { fieldSelector, labelSelector }: ReviewSelectors,
  user: UserInfo,
): Attributes {
  if (!attributes) return { user, verb: nonResourceAttributes?.verb ?? '', path: nonResourceAttributes?.path ?? '' };
  const { group: apiGroup = '', resource = '', subresource = '', namespace = '', name = '', verb = '' } = attributes;
  const place = { group: apiGroup, version: attributes.version || '*', resource, subresource, namespace, name };
  return { user, verb, resource: { ...place, fieldSelector, labelSelector } };
}

function rulesOf(core: AccessReviewDeps, user: UserInfo, namespace: string): SelfSubjectRulesReview['status'] {
  const masters = { verbs: ['*'], apiGroups: ['*'], resources: ['*'] };
  const isMaster = user.groups.includes('system:masters');
  const rules = core.rbac.rulesOf(user, namespace);
  const resourceRules = rules.filter((rule) => rule.resources?.length);
  const nonResourceRules = rules.filter((rule) => rule.nonResourceURLs?.length);
  return {
    resourceRules: [
      ...(isMaster ? [masters] : []),
      ...resourceRules.map(({ verbs, apiGroups, resources, resourceNames }) => ({
        verbs,
        apiGroups,
        resources,
        resourceNames,
      })),
    ],
    nonResourceRules: [
      ...(isMaster ? [{ verbs: ['*'], nonResourceURLs: ['*'] }] : []),
      ...nonResourceRules.map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs })),
    ],
    incomplete: core.authorizer.asksOthers ?? false,
    ...(core.authorizer.asksOthers && {
      evaluationError: 'webhook authorizer does not support user rule resolution',
    }),
  };
}
