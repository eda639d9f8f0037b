/** An object of the Gateway API, in YAML. `name` may be followed by further fields of the metadata. */
export function gatewayObject(kind: string, name: string, spec: string): string {
  return `{ apiVersion: gateway.networking.k8s.io/v1, kind: ${kind}, metadata: { name: ${name} }, spec: { ${spec} } }`;
}

export const ourClass = gatewayObject('GatewayClass', 'trireme', 'controllerName: trireme.dev/gateway-controller');

export function ourGateway(name: string, listeners: string, more = ''): string {
  return gatewayObject('Gateway', name, `gatewayClassName: trireme, listeners: [${listeners}], ${more}`);
}
