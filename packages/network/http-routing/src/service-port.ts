/** A port of a Service. The Service need not exist. */
export interface ServicePort {
  readonly namespace: string;
  readonly service: string;
  /** The number of the port in the Service, not in its pods. */
  readonly port: number;
  /** Absent: TCP. */
  readonly protocol?: 'UDP' | undefined;
}

/** 'default/web:80', 'default/dns:53/UDP' */
export function servicePortKey({ namespace, service, port, protocol }: ServicePort): string {
  return `${namespace}/${service}:${port}${protocol ? `/${protocol}` : ''}`;
}
