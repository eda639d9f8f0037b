import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import { derive } from '../catalogue/derive.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { Endpoint } from './endpoint.ts';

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
