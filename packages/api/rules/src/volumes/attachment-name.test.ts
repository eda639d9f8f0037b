import { expect, it } from 'vitest';
import { attachmentName } from './attachment-name.ts';

it('names an attachment as upstream does', () => {
  // printf 'disk-1disks.example.comnode-1' | sha256sum
  expect(attachmentName('disk-1', 'disks.example.com', 'node-1')).toBe(
    'csi-9f17ad59b62ef8b11cc7fe1dc62589299a3b1b2ad8a1ab21e1fec46749867a21',
  );
});
