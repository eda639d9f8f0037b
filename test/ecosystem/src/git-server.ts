import { join } from 'node:path';
import type { Cluster } from './cluster.ts';
import type { Image } from './image.ts';
import { outputOf } from './output-of.ts';
import { needPrograms } from './trial.ts';

/** The repository of `gitImage`, if a Deployment and a Service named `git` run it. */
export const repositoryUrl = 'http://git.default/cgi-bin/git/shop';

/** The git of this machine, which serves one repository with git's own CGI program. */
export async function gitImage(): Promise<Image> {
  needPrograms('git');
  const from = (await outputOf('git', ['--exec-path'])).trim();
  const names = ['git', 'git-http-backend', 'git-remote-http'];
  return {
    name: 'ecosystem.test/git:1',
    programs: Object.fromEntries(names.map((name) => [`/usr/bin/${name}`, join(from, name)])),
    texts: {
      '/www/cgi-bin/git': '#!/bin/sh\nGIT_PROJECT_ROOT=/ GIT_HTTP_EXPORT_ALL=1 exec git-http-backend\n',
      '/etc/gitconfig': '[user]\nname = Ann\nemail = ann@shop.test\n',
    },
    shell: true,
    command: ['sh', '-c', 'git init -q -b main /shop && exec httpd -f -p 8080 -h /www'],
  };
}

/** Makes the objects the content of the repository, and returns the commit's hash. */
export async function commit({ kubectl }: Cluster, objects: readonly object[]): Promise<string> {
  const script = 'cd /shop && cat >shop.yaml && git add . && git commit -qm Deploy && git rev-parse HEAD';
  const input = objects.map((object) => `---\n${JSON.stringify(object)}\n`).join('');
  return (await kubectl(['exec', '-i', 'deployment/git', '--', 'sh', '-c', script], { input })).trim();
}
