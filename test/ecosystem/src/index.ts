/**
 * Makes container images from Debian's packages, and keeps downloads and builds in the user's cache.
 *
 * @example
 * import { debianPackages, writeImage } from '@trireme/ecosystem';
 *
 * const base = await debianPackages({ suite: 'bookworm', packages: ['sqlite3'], dependencies: true });
 * const archive = await writeImage({ name: 'example.test/sqlite:1', base, shell: true }, '/tmp');
 */
export { writeImage } from './image.ts';
export { outputOf } from './output-of.ts';
export { cached } from './sources/cached.ts';
export { debianMirror, debianPackages } from './sources/debian.ts';
