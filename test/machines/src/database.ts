import { eventually } from '@trireme/programs';
import type { Machine } from './machines.ts';

/** A StatefulSet with the claim default/data-db-0. */
export const database = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: db
          image: trireme.local/busybox
          command: [sleep, '9999']
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
`;

export const inDatabase = (machine: Machine, words: string): Promise<string> =>
  eventually(words, () => machine.type(`trireme kubectl exec db-0 -- busybox ${words}`));
