import { appendFileSync, readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

// steady-writer.ts KUBECONFIG FILE ADDRESS...
// Creates ConfigMaps through each member in turn until its machine ends, and appends the name of each acknowledged one to FILE.

const [kubeconfig = '', file = '', ...addresses] = process.argv.slice(2);
const { clusters, users } = JSON.parse(readFileSync(kubeconfig, 'utf8'));
const pem = (text: string): Buffer => Buffer.from(text, 'base64');
const options = {
  ca: pem(clusters[0].cluster['certificate-authority-data']),
  cert: pem(users[0].user['client-certificate-data']),
  key: pem(users[0].user['client-key-data']),
  agent: new Agent({ keepAlive: true }),
  method: 'POST',
  headers: { 'content-type': 'application/json' },
};

for (let count = 0; ; count++) {
  const name = `write-${count}`;
  const url = `https://${addresses[count % addresses.length]}:6443/api/v1/namespaces/default/configmaps`;
  const status = await new Promise((resolve) => {
    request(url, { ...options, signal: AbortSignal.timeout(5000) }, (answer) => resolve(answer.resume().statusCode))
      .on('error', resolve)
      .end(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }));
  });
  if (status === 201) appendFileSync(file, `${name}\n`);
  await sleep(200);
}
