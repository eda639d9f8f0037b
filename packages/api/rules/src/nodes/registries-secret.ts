/** The Secret with the cluster's settings for image registries. Every node may read it. */
export const registriesSecret = { namespace: 'kube-system', name: 'trireme-registries' } as const;
