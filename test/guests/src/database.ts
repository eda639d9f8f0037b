import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { debianPackages, writeImage } from '@trireme/ecosystem';
import type { Guest } from './guest.ts';
import { suite } from './system-disk.ts';

export const databasePort = 30432;
export const databaseClaim = 'default/data-db-0';
export const loadDatabaseImage = 'sudo trireme load /mnt/nas/database.tar';

export const image = 'example.test/database:1';
const eventDirectory = '/var/log/database';

/** Like other databases, it starts anew in an empty directory. It notes each start and each orderly stop on its machine. */
const server = `#!/bin/sh
set -e
note() { echo "$1" >>/events/log; sync /events/log /events; }
if [ -s /data/db ]; then note data; else note empty; fi
sqlite3 /data/db 'create table if not exists rows (id integer primary key)'
trap 'sleep 3; note stopped; exit 0' TERM
nc -ll -p 5432 -e sqlite3 -batch -bail /data/db &
wait
`;

/** Writes `database.tar`: Debian's SQLite, which answers SQL on a port. */
export async function writeDatabaseImage(directory: string): Promise<void> {
  const base = await debianPackages({ suite, packages: ['sqlite3'], dependencies: true });
  const recipe = { name: image, base, shell: true, texts: { '/serve': server }, command: ['/serve'] };
  renameSync(await writeImage(recipe, directory), join(directory, 'database.tar'));
}

/** A StatefulSet with a claim of this class, and a Service on `databasePort` of each node. With `standard`, it runs on m3. */
export const databaseManifest = (storageClass = 'standard'): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      nodeSelector: {${storageClass === 'standard' ? 'kubernetes.io/hostname: m3' : ''}}
      containers:
        - name: db
          image: ${image}
          volumeMounts: [{name: data, mountPath: /data}, {name: events, mountPath: /events}]
      volumes: [{name: events, hostPath: {path: ${eventDirectory}, type: DirectoryOrCreate}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: ${storageClass}, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  type: NodePort
  selector: {app: db}
  ports: [{port: 5432, nodePort: ${databasePort}}]
`;

/** What the database has noted on this disk: `empty` or `data` for each start, and `stopped` for each orderly stop. */
export async function databaseEvents(guest: Guest): Promise<readonly string[]> {
  return (await guest.type(`cat ${eventDirectory}/log`)).trim().split('\n');
}
