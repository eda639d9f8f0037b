export { createGatewayView } from './create-gateway-view.ts';
export { gatewayObject, ourClass, ourGateway } from './objects.ts';
export { requestTo } from './request-to.ts';
