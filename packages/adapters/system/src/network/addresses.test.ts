import { expect, it } from 'vitest';
import { httpsUrl, memberUrl } from './addresses.ts';

it.each([
  ['10.0.0.1', 'https://10.0.0.1:6443'],
  ['10.0.0.1:443', 'https://10.0.0.1:443'],
  ['https://api.example:7443/', 'https://api.example:7443'],
  ['[fd00::1]', 'https://[fd00::1]:6443'],
])('the URL of the member %s is %s', (address, url) => {
  expect(memberUrl(address)).toBe(url);
});

it.each(['', 'a b', '10.0.0.1:99999'])('refuses the member address %j', (address) => {
  expect(() => memberUrl(address)).toThrow(`read the address "${address}"`);
});

it('puts an IPv6 address into brackets', () => {
  expect(httpsUrl({ host: 'fd00::1', port: 1 })).toBe('https://[fd00::1]:1');
});
