import { expect, it } from 'vitest';
import { parseListening } from './listening-sockets.ts';

it('reads listening sockets from the tables of the kernel', () => {
  const header = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';
  const row = (address: string, state: string) =>
    `   0: ${address} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000     0        0 42 1`;
  const zeros = '0'.repeat(24);
  const rows = [
    row('0100007F:2809', '0A'),
    row('0100007F:2809', '01'),
    row(`${zeros}01000000:0050`, '0A'),
    row(`${'0'.repeat(32)}:0050`, '0A'),
    row('0000000000000000FFFF00000200000A:0050', '0A'),
  ];
  expect(parseListening([header, ...rows, ''].join('\n'))).toEqual(
    [
      ['127.0.0.1', 10249],
      ['::1', 80],
      ['::', 80],
      ['10.0.0.2', 80],
    ].map(([address, port]) => ({ inode: '42', address, port })),
  );
});
