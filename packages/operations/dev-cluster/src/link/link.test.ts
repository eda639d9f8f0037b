import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createConnection } from 'node:net';
import { type Duplex, PassThrough, Transform } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { createLink, windowBytes } from './link.ts';
import { relayResolvConf } from './run-node-link.ts';
import { forward } from './sockets.ts';

/** Two sides that echo, on pipes that cut each frame inside its head. */
function connect() {
  const pipe = () =>
    new Transform({
      transform(chunk: Buffer, _encoding, done) {
        this.push(chunk.subarray(0, 4));
        done(null, chunk.subarray(4));
      },
    });
  const [there, back] = [pipe(), pipe()];
  const served: Duplex[] = [];
  const accept = async (target: string): Promise<Duplex> => {
    if (target !== 'echo') throw new Error(`no ${target}`);
    const echo = new PassThrough();
    served.push(echo);
    return echo;
  };
  const keeper = createLink({ input: back, output: there, side: 'keeper', accept });
  return { keeper, node: createLink({ input: there, output: back, side: 'node', accept }), back, served };
}

it('carries connections of both sides at once, also after their writer has ended', async () => {
  const { keeper, node } = connect();
  const echoes = [keeper, node, keeper].map(async (side) => {
    const sent = randomBytes(3 * windowBytes + 1);
    return sent.equals(await buffer((await side.open('echo')).end(sent)));
  });
  expect(await Promise.all(echoes)).toEqual([true, true, true]);
});

it('holds up only the connection that nobody reads', async () => {
  const { keeper } = connect();
  const unread = (await keeper.open('echo')).end(Buffer.alloc(8 * windowBytes));
  for (let round = 0; round < 20; round++) expect(await text((await keeper.open('echo')).end('hi'))).toBe('hi');
  expect(unread.readableLength).toBeLessThanOrEqual(windowBytes);
  expect((await buffer(unread)).length).toBe(8 * windowBytes);
});

it('passes on a refusal and a reset', async () => {
  const { keeper, served } = connect();
  await expect(keeper.open('shell')).rejects.toThrow('no shell');
  (await keeper.open('echo')).destroy();
  await expect.poll(() => served[0]?.destroyed).toBe(true);
});

it.each(['', 'OCI runtime exec failed'])('fails all connections when its pipe ends with "%s"', async (last) => {
  const { keeper, back } = connect();
  const failed = once(await keeper.open('echo'), 'error');
  back.end(last);
  await Promise.all([failed, keeper.closed]);
  await expect(keeper.open('echo')).rejects.toThrow('has closed');
});

it.each([
  ['127.0.0.0/8', 'hi'],
  ['10.0.0.0/8', ''],
])('a port for clients in %s answers the loopback with "%s"', async (range, expected) => {
  const server = await forward('127.0.0.1', 0, async () => new PassThrough(), [range]);
  const client = createConnection((server.address() as AddressInfo).port, '127.0.0.1');
  const answer = await text(client.end('hi')).catch(() => '');
  server.close();
  expect(answer).toBe(expected);
});

it("gives pods the search domains of the engine's machine", () => {
  expect(relayResolvConf('10.0.0.254', ['a.test', 'b.test'])).toBe('nameserver 10.0.0.254\nsearch a.test b.test\n');
});
