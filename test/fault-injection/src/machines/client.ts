import { existsSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import type { Call, Reply } from './relay-process.ts';
import { databasePort } from './workloads.ts';

/** Sends requests from the clients' machine, each through a chosen machine of the cluster. */
export interface Client {
  api(through: Machine, method: string, path: string, body?: unknown): Promise<Reply>;
  /** As `api`, with a longer time limit. Returns the object, and throws unless the request succeeds. */
  require<T>(through: Machine, method: string, path: string, body?: unknown): Promise<T>;
  /** Calls the database through the node port of its Service. */
  database(through: Machine, path: string): Promise<Reply>;
}

const shortMs = 5000;
const longMs = 20_000;

/** The credentials stay the same for the whole run, so it also proves that a kubeconfig outlives restores. */
export async function startClient(laptop: Machine, directory: string, kubeconfig: string): Promise<Client> {
  const socketPath = join(directory, 'relay');
  laptop.start(`${process.execPath} ${join(import.meta.dirname, 'relay-process.ts')} ${socketPath} ${kubeconfig}`);
  await eventually('the relay listens', async () => existsSync(socketPath) || undefined);
  const send = (call: Call) =>
    new Promise<Reply>((resolve, reject) => {
      request({ socketPath, method: 'POST', agent: false }, (answer) => resolve(json(answer) as Promise<Reply>))
        .on('error', reject)
        .end(JSON.stringify(call));
    }).catch((error: Error): Reply => ({ status: 'unknown', body: `relay: ${error.message}` }));
  const api = ({ address }: Machine, method: string, path: string, body: unknown, timeoutMs = shortMs) =>
    send({ method, url: `https://${address}:6443${path}`, body, timeoutMs });
  return {
    api,
    async require(through, method, path, body) {
      const reply = await api(through, method, path, body, longMs);
      if (reply.status === 200 || reply.status === 201) return JSON.parse(reply.body);
      throw new Error(`${method} ${path} through ${through.name}: ${reply.status} ${reply.body}`);
    },
    database: ({ address }, path) =>
      send({ method: 'GET', url: `http://${address}:${databasePort}${path}`, timeoutMs: shortMs }),
  };
}
