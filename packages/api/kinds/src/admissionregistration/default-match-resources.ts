import type {
  MatchResources,
  MutatingWebhook,
  ValidatingWebhook,
} from '@trireme/schema/types/admissionregistration/v1';
import { chain, each, fill, fillAbsent, over } from '../fill.ts';

/** A rule matches namespaced and cluster-scoped resources unless it says otherwise. */
const defaultRules: <R extends { readonly scope?: string | undefined }>(rules: readonly R[]) => readonly R[] = each(
  (rule) => fillAbsent(rule, { scope: '*' } as Partial<typeof rule>),
);

interface Matching {
  readonly matchPolicy?: 'Equivalent' | 'Exact' | undefined;
  readonly namespaceSelector?: MatchResources['namespaceSelector'];
  readonly objectSelector?: MatchResources['objectSelector'];
}

/** The defaults that webhooks and policies share. */
const defaultMatching = <M extends Matching>(matching: M): M =>
  fillAbsent(matching, { matchPolicy: 'Equivalent', namespaceSelector: {}, objectSelector: {} } as Partial<M>);

export const defaultMatchResources: (resources: MatchResources) => MatchResources = chain<MatchResources>(
  defaultMatching,
  (resources) => over(resources, 'resourceRules', defaultRules),
  (resources) => over(resources, 'excludeResourceRules', defaultRules),
);

/** The defaults that mutating and validating webhooks share. */
export function defaultWebhook<W extends MutatingWebhook | ValidatingWebhook>(webhook: W): W {
  const matching = defaultMatching<MutatingWebhook | ValidatingWebhook>(webhook);
  const defaulted = fillAbsent(matching, { failurePolicy: 'Fail', timeoutSeconds: 10 });
  const ruled = over(defaulted, 'rules', defaultRules);
  return over(ruled, 'clientConfig', (config) =>
    over(config, 'service', (service) => fill(service, { port: 443 })),
  ) as W;
}
