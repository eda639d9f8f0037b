import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import { derive } from '../catalogue/derive.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { ServerCore } from '../server-core.ts';
import { componentStatusEndpoints } from './component-statuses.ts';
import type { Endpoint } from './endpoint.ts';
import { kindEndpoints } from './kind-endpoints.ts';
import { proxyEndpoints } from './proxy/proxy-endpoints.ts';
import { accessReviewEndpoints } from './reviews/access-reviews.ts';
import { tokenReviewEndpoints } from './reviews/token-reviews.ts';
import { nodeProxyEndpoints } from './subresources/node-proxy.ts';
import { bindingEndpoints } from './subresources/pod-binding.ts';
import { evictionEndpoint } from './subresources/pod-eviction.ts';
import { tokenEndpoint } from './subresources/service-account-token.ts';

type Place = Pick<Endpoint, 'group' | 'version' | 'resource' | 'subresource'>;

/** Finds the endpoint of a request. Follows the catalogue. */
export interface EndpointTable {
  all(): readonly Endpoint[];
  find(info: Pick<RequestInfo, keyof Place>): Endpoint | undefined;
}

/** `make` lists the endpoints of the present catalogue. If two have the same place, the first one serves it. */
export function createEndpointTable(catalogue: ApiCatalogue, make: () => readonly Endpoint[]): EndpointTable {
  const byPlace = derive(
    catalogue,
    () =>
      new Map(
        make()
          .toReversed()
          .map((endpoint) => [keyOf(endpoint), endpoint]),
      ),
  );
  const all = derive(catalogue, () => [...byPlace().values()].toReversed());
  const byResource = derive(catalogue, () => Map.groupBy(all(), ({ resource }) => resource));
  return {
    all,
    find: ({ group, version, resource, subresource }) =>
      byResource()
        .get(resource)
        ?.find((each) => each.subresource === subresource && each.group === group && each.version === version),
  };
}

function keyOf({ group, version, resource, subresource }: Place): string {
  return `${group}/${version}/${resource}/${subresource}`;
}

/**
 * Every endpoint that the server has now. A new subresource or review is a file and a line here; the endpoints of a
 * kind come with the kind.
 */
export function allEndpoints(core: ServerCore): readonly Endpoint[] {
  return [
    ...core.catalogue.kinds.flatMap((kind) => kindEndpoints(core, kind)),
    ...componentStatusEndpoints(core),
    ...nodeProxyEndpoints(core),
    ...proxyEndpoints(core),
    ...bindingEndpoints(core),
    evictionEndpoint(core),
    ...(core.tokens ? [tokenEndpoint(core, core.tokens)] : []),
    ...accessReviewEndpoints(core),
    ...tokenReviewEndpoints(core),
    ...core.catalogue.endpoints,
  ];
}
