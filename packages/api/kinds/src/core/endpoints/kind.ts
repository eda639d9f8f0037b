import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  portNumberErrors,
  qualifiedNameErrors,
} from '@trireme/api-machinery';
import { endpoints } from '@trireme/schema/resources';
import type { EndpointAddress, EndpointPort, EndpointSubset, Endpoints } from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustBeOneOf, mustFit, mustFitIfGiven, mustFitIfSet } from '../../field-rules.ts';
import { each, fill, over } from '../../fill.ts';
import { ipWarnings, specialIpErrors, strictIpErrors } from '../../ip-rules.ts';
import { endpointsColumns } from './columns.ts';

const defaultSubset = (subset: EndpointSubset): EndpointSubset =>
  over(
    subset,
    'ports',
    each<EndpointPort>((port) => fill(port, { protocol: 'TCP' })),
  );

function* validateAddress(address: EndpointAddress, path: FieldPath): Findings {
  yield* mustFit(strictIpErrors, path.child('ip'), address.ip);
  yield* mustFitIfSet(dnsLabelErrors, path.child('hostname'), address.hostname);
  yield* mustFitIfGiven(dnsSubdomainErrors, path.child('nodeName'), address.nodeName);
  yield* mustFit(specialIpErrors, path.child('ip'), address.ip);
}

function* validatePort(port: EndpointPort, needsName: boolean, path: FieldPath): Findings {
  if (port.name) yield* mustFit(dnsLabelErrors, path.child('name'), port.name);
  else if (needsName) yield fieldErrors.required(path.child('name'));
  for (const message of portNumberErrors(port.port)) yield fieldErrors.invalid(path.child('port'), port.port, message);
  yield* mustBeOneOf(path.child('protocol'), port.protocol, ['SCTP', 'TCP', 'UDP']);
  yield* mustFitIfGiven(qualifiedNameErrors, path.child('appProtocol'), port.appProtocol);
}

function* validate({ subsets = [] }: Endpoints): Findings {
  for (const [i, { addresses = [], notReadyAddresses = [], ports = [] }] of subsets.entries()) {
    const path = fieldPath('subsets').index(i);
    if (addresses.length + notReadyAddresses.length === 0) {
      yield fieldErrors.required(path, 'must specify `addresses` or `notReadyAddresses`');
    }
    for (const [at, address] of addresses.entries()) yield* validateAddress(address, path.child('addresses').index(at));
    for (const [at, address] of notReadyAddresses.entries()) {
      yield* validateAddress(address, path.child('notReadyAddresses').index(at));
    }
    for (const [at, port] of ports.entries())
      yield* validatePort(port, ports.length > 1, path.child('ports').index(at));
  }
}

function* warnings({ subsets = [] }: Endpoints): Iterable<string> {
  for (const [i, subset] of subsets.entries()) {
    for (const field of ['addresses', 'notReadyAddresses'] as const) {
      const path = fieldPath('subsets').index(i).child(field);
      for (const [at, { ip }] of (subset[field] ?? []).entries()) yield* ipWarnings(path.index(at).child('ip'), ip);
    }
  }
}

export const endpointsKind = defineKind({
  ref: endpoints,
  listKind: 'EndpointsList',
  singular: 'endpoints',
  shortNames: ['ep'],
  deprecation: 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
  createOnUpdate: true,
  defaults: (object) => over(object, 'subsets', each(defaultSubset)),
  validate,
  warnings,
  columns: endpointsColumns,
});
