import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { CodedError, fullImageName, messageOf } from '@trireme/base';

/** The arguments that write an image to an archive. */
const engines: Readonly<Record<string, (image: string, file: string) => readonly string[]>> = {
  docker: (image, file) => ['save', '--output', file, image],
  // `podman save` would name the image `shop:1` as `localhost/shop:1`, which pods do not find by the name that the user gave.
  podman: (image, file) => ['push', '--quiet', image, `docker-archive:${file}:${fullImageName(image)}`],
};

const run = promisify(execFile);

/** Writes an image of this machine's Docker or Podman to an archive. `image` has a tag, or Docker would save all its tags. */
export async function saveLocalImage(image: string, file: string): Promise<void> {
  const answers: string[] = [];
  for (const [program, save] of Object.entries(engines)) {
    try {
      // The package podman-docker installs Podman under Docker's name.
      if (program === 'docker' && /podman/i.test((await run(program, ['--version'])).stdout)) continue;
      await run(program, save(image, file));
      return;
    } catch (error) {
      const said = (error as { stderr?: string }).stderr?.trim().split('\n').at(-1) || messageOf(error);
      answers.push(isMissing(error) ? `${program} is not installed` : `${program} says: ${said}`);
    }
  }
  const user = process.env.SUDO_USER;
  const hint = user ? `. Root does not see the images of ${user}'s Podman: give an archive of podman save` : '';
  throw new CodedError('no-image', `find the image ${image}: no file has this name; ${answers.join('; ')}${hint}`);
}

function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}
