/** The next step for each reason of a problem. */
export const ingressRemedies = {
  ClassNotServed:
    'Install the controller of the class. If all clients of the nodes may reach the Ingress, use the class trireme, or create the class with the controller trireme.dev/ingress.',
  ProtectionUnavailable:
    'Correct the annotation or the object that it names. If Trireme cannot provide the protection, install its controller and name that class in spec.ingressClassName.',
  CanaryIgnored: 'Give the canary the namespace, host, path and protection of its main Ingress.',
  SettingIgnored: 'Correct or remove the setting. If you need it, install its controller.',
  PathInvalid: 'Write the path in the syntax of RE2.',
  PathConflict: 'Remove the path from one of the Ingresses.',
  BackendUnsupported: 'For a server outside the cluster, use a Service without a selector and an EndpointSlice.',
  BackendNotFound: 'Create the Service, or correct the backend.',
  CertificateInvalid: 'Create the Secret again with: kubectl create secret tls.',
  CertificateNotFound: 'Create the Secret, or let an issuer create it.',
} as const;

/** A difference between what an Ingress asks for and what the data path does. */
export interface IngressProblem {
  /** The reason of the event. */
  readonly reason: keyof typeof ingressRemedies;
  readonly message: string;
}

export function refusal(cause: string, requests: string): IngressProblem {
  return { reason: 'ProtectionUnavailable', message: `${cause}; requests ${requests} get 503` };
}
