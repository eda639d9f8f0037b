import type {
  CustomResourceColumnDefinition,
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
} from '@trireme/schema/types/apiextensions/v1';
import { gatewayGroup } from './references.ts';
import { object, type Schema } from './schema.ts';

/** The release of the Gateway API whose schemas these definitions have. */
const bundleVersion = 'v1.6.3';

export interface KindOptions {
  readonly kind: string;
  readonly plural: string;
  readonly shortNames?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly scope?: 'Cluster' | 'Namespaced';
  /** Shown by `kubectl explain`. */
  readonly description: string;
  /** All served versions have the same schema. */
  readonly versions: readonly string[];
  readonly stored: string;
  /** The columns before the column Age. */
  readonly columns?: readonly CustomResourceColumnDefinition[];
  readonly columnsAfterAge?: readonly CustomResourceColumnDefinition[];
  readonly spec: Schema;
  readonly status?: Schema;
}

const age: CustomResourceColumnDefinition = { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' };

export function column(name: string, jsonPath: string): CustomResourceColumnDefinition {
  return { name, type: 'string', jsonPath };
}

export function define(options: KindOptions): CustomResourceDefinition {
  const { kind, plural, shortNames, scope = 'Namespaced', description, spec, status, stored } = options;
  const openAPIV3Schema = {
    description,
    ...object(
      { spec },
      {
        apiVersion: { type: 'string' },
        kind: { type: 'string' },
        metadata: { type: 'object' },
        ...(status && { status }),
      },
    ),
  };
  const version = (name: string): CustomResourceDefinitionVersion => ({
    name,
    served: true,
    storage: name === stored,
    additionalPrinterColumns: [...(options.columns ?? []), age, ...(options.columnsAfterAge ?? [])],
    schema: { openAPIV3Schema },
    subresources: status ? { status: {} } : {},
  });
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${gatewayGroup}`,
      ...(options.labels && { labels: options.labels }),
      annotations: {
        'api-approved.kubernetes.io': 'https://github.com/kubernetes-sigs/gateway-api/pull/4530',
        [`${gatewayGroup}/bundle-version`]: bundleVersion,
        [`${gatewayGroup}/channel`]: 'standard',
      },
    },
    spec: {
      group: gatewayGroup,
      scope,
      names: {
        kind,
        listKind: `${kind}List`,
        plural,
        singular: kind.toLowerCase(),
        categories: ['gateway-api'],
        ...(shortNames && { shortNames }),
      },
      versions: options.versions.map(version),
    },
  };
}
