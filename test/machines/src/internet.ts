import { createSocket } from 'node:dgram';
import { createServer } from 'node:http';

// Simulates the internet: `<DNS address> <name> <address of the name> [web]`. The DNS server resolves this one name and
// prints each query. With 'web', a page at the name's address returns the client's address.
const [dnsAddress = '', name = '', address = '', web] = process.argv.slice(2);

const headerBytes = 12;
const labels = name.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]);
const known = Buffer.from([...labels, 0]);

const dns = createSocket('udp4');
dns.on('message', (query, from) => {
  const questionEnd = query.indexOf(0, headerBytes) + 5;
  const question = query.subarray(headerBytes, questionEnd);
  const isKnown = question.subarray(0, -4).equals(known);
  const wantsAddress = isKnown && question.at(-3) === 1;
  console.log(
    `query from ${from.address}: ${question
      .subarray(0, -5)
      .toString('latin1')
      .replace(/[^\w-]+/g, '.')}`,
  );
  const flags = [0x81, isKnown ? 0x80 : 0x83];
  const header = Buffer.from([...query.subarray(0, 2), ...flags, 0, 1, 0, wantsAddress ? 1 : 0, 0, 0, 0, 0]);
  const answer = [0xc0, headerBytes, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, ...address.split('.').map(Number)];
  dns.send(Buffer.concat([header, question, Buffer.from(wantsAddress ? answer : [])]), from.port, from.address);
});
dns.bind(53, dnsAddress, () => console.log('DNS is ready'));

if (web) {
  const server = createServer((request, response) =>
    response.end(`seen from outside: ${request.socket.remoteAddress}\n`),
  );
  server.listen(80, address, () => console.log('the web is ready'));
}
