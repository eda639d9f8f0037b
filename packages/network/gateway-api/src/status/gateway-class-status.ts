import { fine, problem } from '../finding.ts';
import type { GatewayClass } from '../kinds/gateway.ts';
import { isAcceptedClass } from '../managed-gateways.ts';
import { withFindings } from './conditions.ts';

/** Upstream's names of the optional features that work, in alphabetical order as the specification wants. */
const features = [
  'BackendTLSPolicy',
  'BackendTLSPolicySANValidation',
  'GRPCRoute',
  'GRPCRouteNamedRouteRule',
  'Gateway',
  'GatewayAddressEmpty',
  'GatewayBackendClientCertificate',
  'GatewayFrontendClientCertificateValidation',
  'GatewayFrontendClientCertificateValidationInsecureFallback',
  'GatewayHTTPListenerIsolation',
  'GatewayHTTPSListenerDetectMisdirectedRequests',
  'GatewayInfrastructure',
  'GatewayPort8080',
  'GatewayStaticAddresses',
  'HTTPRoute',
  'HTTPRoute303RedirectStatusCode',
  'HTTPRoute307RedirectStatusCode',
  'HTTPRoute308RedirectStatusCode',
  'HTTPRouteBackendProtocolH2C',
  'HTTPRouteBackendProtocolWebSocket',
  'HTTPRouteBackendRequestHeaderModification',
  'HTTPRouteBackendTimeout',
  'HTTPRouteCORS',
  'HTTPRouteDestinationPortMatching',
  'HTTPRouteHostRewrite',
  'HTTPRouteMethodMatching',
  'HTTPRouteNamedRouteRule',
  'HTTPRouteParentRefPort',
  'HTTPRoutePathRedirect',
  'HTTPRoutePathRewrite',
  'HTTPRoutePortRedirect',
  'HTTPRouteQueryParamMatching',
  'HTTPRouteRequestMirror',
  'HTTPRouteRequestMultipleMirrors',
  'HTTPRouteRequestPercentageMirror',
  'HTTPRouteRequestTimeout',
  'HTTPRouteResponseHeaderModification',
  'HTTPRouteSchemeRedirect',
  'ListenerSet',
  'ReferenceGrant',
  'TCPRoute',
  'TLSRoute',
  'TLSRouteModeMixed',
  'TLSRouteModeTerminate',
  'UDPRoute',
].map((name) => ({ name }));

export function gatewayClassStatus(gatewayClass: GatewayClass, nowIso: string): NonNullable<GatewayClass['status']> {
  const accepted = isAcceptedClass(gatewayClass)
    ? fine('Accepted')
    : problem('InvalidParameters', 'this controller has no parameters; remove spec.parametersRef');
  const { status, metadata } = gatewayClass;
  const conditions = withFindings(status?.conditions, [['Accepted', accepted]], metadata.generation, nowIso);
  return { ...status, conditions, supportedFeatures: features };
}
