/**
 * A server with only the work that no implementation on Node.js can avoid: floor-process.ts PLAN. It has no HTTP, no checks and no
 * state. Each message has a fixed size, so nothing is framed.
 */
import { once } from 'node:events';
import { constants, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { gzipSync } from 'node:zlib';
import { type FloorPlan, onMessages, samplePod } from './floor-plan.ts';

const plan = JSON.parse(process.argv[2] ?? '') as FloorPlan;
const answer = Buffer.alloc(plan.answerBytes);
const clients: TLSSocket[] = [];
const pod = Buffer.from(samplePod(0));
const list = Buffer.from(Array.from({ length: plan.listedPods ?? 0 }, (_, index) => samplePod(index)).join());
const logBytes = 16 << 20;
writeFileSync(plan.logFile, Buffer.alloc(logBytes), { flush: true });
const log = openSync(plan.logFile, constants.O_WRONLY | constants.O_DSYNC);
let offset = 0;
const followers = plan.followers.map((port) =>
  connect({ host: '127.0.0.1', port, ca: readFileSync(plan.caFile) }).resume(),
);
const waiting: TLSSocket[] = [];

/** One synced write, and one message to each follower, for all requests of a turn. */
function commit(): void {
  const batch = Buffer.allocUnsafe(waiting.length * (plan.storedBytes ?? 0));
  for (const follower of followers) follower.write(batch);
  offset = (offset + writeSync(log, batch, 0, batch.length, offset)) % logBytes;
  for (const socket of new Set(waiting.splice(0))) socket.write(answer);
}

function serve(socket: TLSSocket): void {
  if (plan.parsesPod) Buffer.from(JSON.stringify(JSON.parse(pod.toString())));
  if (plan.listedPods) gzipSync(list, { level: 1 });
  if (plan.storedBytes === undefined) for (const each of plan.answersAll ? clients : [socket]) each.write(answer);
  else if (waiting.push(socket) === 1) setImmediate(commit);
}

const server = createServer({ cert: readFileSync(plan.cert), key: readFileSync(plan.key), noDelay: true }, (socket) => {
  clients.push(socket);
  onMessages(socket, plan.requestBytes, () => serve(socket));
});
await once(server.listen(plan.port, '127.0.0.1'), 'listening');
process.send?.('ready');
