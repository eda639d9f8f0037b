import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isDirectory } from '@trireme/adapter-system';
import { InvalidArgumentError } from 'commander';

/** A directory that exists or can be created later. Returned as an absolute path, because other processes use it. */
export function directory(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('Give the path of a directory.');
  const path = resolve(text);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new InvalidArgumentError('This is a file. Give a directory.');
  return path;
}

/** An existing file. */
export function file(text: string): string {
  const found = text === '' ? undefined : statSync(text, { throwIfNoEntry: false });
  if (found && !found.isDirectory()) return text;
  throw new InvalidArgumentError(found ? 'This is a directory. Give a file.' : 'The file does not exist.');
}

/** A file that exists, or can be created in an existing directory. */
export function newFile(text: string): string {
  if (text === '') throw new InvalidArgumentError('Give the path of a file.');
  if (isDirectory(text)) throw new InvalidArgumentError('This is a directory. Give a file.');
  if (!isDirectory(dirname(text)))
    throw new InvalidArgumentError(`The directory ${dirname(text)} does not exist. Create it first.`);
  return text;
}

/** As `file`, but returns an absolute path, which other processes can use. */
export function absoluteFile(text: string): string {
  return resolve(file(text));
}
