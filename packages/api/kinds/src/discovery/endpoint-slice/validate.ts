import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  labelValueErrors,
  portNumberErrors,
  qualifiedNameErrors,
  type TextRule,
} from '@trireme/api-machinery';
import { ipFamilyOf } from '@trireme/base';
import type { Endpoint, EndpointPort, EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { type Findings, mustBeOneOf, mustFit, mustFitIfGiven, mustHaveAtMost } from '../../field-rules.ts';
import { canonicalIpErrors, specialIpErrors, strictIpErrors } from '../../ip-rules.ts';

const maxEndpoints = 1000;
const maxPorts = 20000;
const maxAddresses = 100;
const maxHints = 8;

function* validateAddress(address: string, type: string, list: FieldPath, i: number): Findings {
  if (type === 'FQDN') yield* mustBeDomain(list.index(i), address);
  if (type !== 'IPv4' && type !== 'IPv6') return;
  const malformed = [...mustFit(type === 'IPv4' ? strictIpErrors : canonicalIpErrors, list.index(i), address)];
  yield* malformed;
  if (malformed.length > 0) return;
  if (ipFamilyOf(address) !== type) yield fieldErrors.invalid(list, address, `must be an ${type} address`);
  yield* mustFit(specialIpErrors, list.index(i), address);
}

function* mustBeDomain(path: FieldPath, text: string): Findings {
  const name = text.replace(/\.$/, '');
  const labels = name.split('.');
  const tooLong = labels.find((label) => dnsLabelErrors(label).length > 0);
  if (text === '') yield fieldErrors.required(path);
  else if (dnsSubdomainErrors(name).length > 0)
    yield fieldErrors.invalid(path, name, dnsSubdomainErrors(name).join(','));
  else if (labels.length < 2)
    yield fieldErrors.invalid(path, name, 'should be a domain with at least two segments separated by dots');
  else if (tooLong) yield* mustFit(dnsLabelErrors, path, tooLong);
}

function* validateHints(hints: readonly { readonly name: string }[] = [], rule: TextRule, path: FieldPath): Findings {
  if (hints.length > maxHints) return yield* mustHaveAtMost(path, hints, maxHints);
  for (const [i, { name }] of hints.entries()) {
    const place = path.index(i).child('name');
    if (hints.findIndex((other) => other.name === name) < i) yield fieldErrors.duplicate(place, name);
    yield* mustFit(rule, place, name);
  }
}

function* validateEndpoint(endpoint: Endpoint, addressType: string, path: FieldPath): Findings {
  const addresses = endpoint.addresses ?? [];
  const addressesPath = path.child('addresses');
  if (addresses.length === 0) yield fieldErrors.required(addressesPath, 'must contain at least 1 address');
  else if (addresses.length > maxAddresses) yield fieldErrors.tooMany(addressesPath, addresses.length, maxAddresses);
  for (const [i, address] of addresses.entries()) yield* validateAddress(address, addressType, addressesPath, i);
  yield* mustFitIfGiven(dnsSubdomainErrors, path.child('nodeName'), endpoint.nodeName);
  yield* mustFitIfGiven(dnsLabelErrors, path.child('hostname'), endpoint.hostname);
  yield* validateHints(endpoint.hints?.forZones, labelValueErrors, path.child('hints', 'forZones'));
  yield* validateHints(endpoint.hints?.forNodes, dnsSubdomainErrors, path.child('hints', 'forNodes'));
}

function* validatePorts(ports: readonly EndpointPort[], path: FieldPath): Findings {
  if (ports.length > maxPorts) {
    yield fieldErrors.tooMany(path, ports.length, maxPorts);
    return;
  }
  const names = new Set<string>();
  for (const [i, { name = '', port, protocol, appProtocol }] of ports.entries()) {
    const item = path.index(i);
    if (name !== '') yield* mustFit(dnsLabelErrors, item.child('name'), name);
    if (names.has(name)) yield fieldErrors.duplicate(item.child('name'), name);
    names.add(name);
    // Upstream accepts any number, but a proxy could not use it.
    if (port !== undefined) {
      for (const message of portNumberErrors(port)) yield fieldErrors.invalid(item.child('port'), port, message);
    }
    yield* mustBeOneOf(item.child('protocol'), protocol, ['SCTP', 'TCP', 'UDP']);
    yield* mustFitIfGiven(qualifiedNameErrors, item.child('appProtocol'), appProtocol);
  }
}

export function* validateEndpointSlice(slice: EndpointSlice): Findings {
  yield* mustBeOneOf(fieldPath('addressType'), slice.addressType, ['FQDN', 'IPv4', 'IPv6']);
  const endpoints = slice.endpoints ?? [];
  const path = fieldPath('endpoints');
  if (endpoints.length > maxEndpoints) yield fieldErrors.tooMany(path, endpoints.length, maxEndpoints);
  else {
    for (const [i, endpoint] of endpoints.entries()) {
      yield* validateEndpoint(endpoint, slice.addressType, path.index(i));
    }
  }
  yield* validatePorts(slice.ports ?? [], fieldPath('ports'));
}
