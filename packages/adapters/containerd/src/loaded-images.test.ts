import type { ContainerRuntime, ImageInfo } from '@trireme/ports';
import { expect, it } from 'vitest';
import { loadedAmong, namesToRemove, parseImageList, withLoadedImagesPinned } from './loaded-images.ts';

const line = (name: string, digest: string, labels = 'io.cri-containerd.image=managed'): string =>
  `${name}  application/vnd.oci.image.manifest.v1+json sha256:${digest} 2.3 MiB  linux/amd64 ${labels}`;

const all = parseImageList(
  [
    'REF TYPE DIGEST SIZE PLATFORMS LABELS',
    line('a.test:5000/pulled:1', 'aa'),
    line('a.test:5000/pulled@sha256:aa', 'aa'),
    line('a.test/both:1', 'bb', 'io.cri-containerd.image=managed,io.cri-containerd.pinned=pinned'),
    line('a.test/both@sha256:bb', 'bb'),
    line('a.test/old:1', 'cc'),
    line('a.test/old:2', 'cc'),
    line('sha256:0c', 'cc'),
    line('trireme.local/busybox:latest', 'dd'),
  ].join('\n'),
);

it('lists images with the label and those that were never pulled', () => {
  expect(loadedAmong(all).map(({ name }) => name)).toEqual(['a.test/both:1', 'a.test/old:1', 'a.test/old:2']);
  expect(loadedAmong(all)[0]).toEqual({ name: 'a.test/both:1', digest: 'sha256:bb', size: '2.3 MiB' });
});

it.each([
  [['a.test/old:1'], ['a.test/old:1']],
  [
    ['a.test/old:1', 'a.test/old:2'],
    ['a.test/old:1', 'a.test/old:2', 'sha256:0c'],
  ],
  [['a.test:5000/pulled:1', 'trireme.local/busybox:latest', '--all'], []],
])('removes for %j the names %j', (wanted, names) => {
  expect(namesToRemove(all, wanted)).toEqual(names);
});

it.each([
  ['a loaded image', ['a.test/x:1'], [], true],
  ['a pulled image', ['a.test:5000/x:1'], ['a.test:5000/x@sha256:aa'], undefined],
  ['a pulled image that was loaded under another name', ['a.test/x:1', 'a.test/y:1'], ['a.test/x@sha256:aa'], true],
  ['an image whose name went to a newer one', [], [], undefined],
])('tells the kubelet whether to keep %s', async (_, repoTags, repoDigests, pinned) => {
  const listImages = async () => [{ repoTags, repoDigests } as unknown as ImageInfo] as readonly ImageInfo[];
  const [image] = await withLoadedImagesPinned({ listImages } as ContainerRuntime).listImages();
  expect(image?.pinned).toBe(pinned);
});
