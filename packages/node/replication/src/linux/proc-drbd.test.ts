import { expect, it } from 'vitest';
import { parseDevice } from './proc-drbd.ts';

const counters = '    ns:0 nr:0 dw:0 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0';
const text = `version: 8.4.11 (api:1/proto:86-101)
built-in

 1: cs:Connected ro:Primary/Secondary ds:Failed/UpToDate C r-----
${counters}

17000: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
${counters}
\t[>...................] sync'ed:  8.3% (962560/1048576)K
17001: cs:WFReportParams ro:Primary/Unknown ds:UpToDate/DUnknown C s---d-
${counters}
17002: cs:Unconfigured
17003: cs:StandAlone ro:Secondary/Unknown ds:UpToDate/Outdated   r----s
${counters}
`;

it.each([
  [1, { connection: 'connected', isPrimary: true, disk: 'Diskless', peerDisk: 'UpToDate', syncedPercent: undefined }],
  [
    17_000,
    { connection: 'connected', isPrimary: false, isPeerPrimary: true, disk: 'Inconsistent', syncedPercent: 8.3 },
  ],
  [17_001, { connection: 'connecting', isFrozen: true, peerDisk: 'DUnknown' }],
  [17_002, { connection: 'standalone', isPrimary: false, disk: 'Diskless', peerDisk: 'DUnknown' }],
  [17_003, { connection: 'standalone', isFrozen: false, disk: 'UpToDate', peerDisk: 'Outdated' }],
])('reads the device %i', (minor, state) => {
  expect(parseDevice(text, minor)).toMatchObject(state);
});

it('takes no part of a number for a device', () => {
  expect([parseDevice(text, 0), parseDevice(text, 1700)]).toEqual([undefined, undefined]);
});
