import { existsSync, realpathSync } from 'node:fs';
import { importArchive, type NodePaths, streamImage } from '@trireme/adapter-containerd';
import { releaseFiles } from '@trireme/adapter-installation';
import { programRoot } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';
import type { ContainerRuntime } from '@trireme/ports';
import { dashboardImage, dashboardImageRoot } from '@trireme/rules/nodes';

/** Answers a pull of the dashboard's image by building it from this program and its Node.js, once for each start of the agent. */
export function withDashboardImage(runtime: ContainerRuntime, paths: NodePaths): ContainerRuntime {
  let isBuilt = false;
  return {
    ...runtime,
    async pullImage(image, auth, options) {
      if (image !== dashboardImage) return await runtime.pullImage(image, auth, options);
      if (!isBuilt || !(await runtime.imageStatus(image))) {
        const entrypoint = [process.execPath, `${dashboardImageRoot}/dist/trireme.mjs`];
        await importArchive(paths, await streamImage({ name: image, files: imageFiles(), entrypoint }), [image]);
        isBuilt = true;
      }
      const built = await runtime.imageStatus(image);
      if (!built) throw new CodedError('import-failed', `build ${image}: containerd does not have it after the import`);
      return built.id;
    },
  };
}

/** Node.js and its libraries keep their paths, so that the loader finds them as it does on this machine. */
function imageFiles(): ReadonlyMap<string, string> {
  // Otherwise the report looks up the name of each peer.
  Object.assign(process.report, { excludeNetwork: true });
  const { sharedObjects } = process.report.getReport() as { readonly sharedObjects: readonly string[] };
  const libraries = sharedObjects.filter((path) => path.startsWith('/') && !path.endsWith('.node'));
  const system = [process.execPath, '/etc/ld.so.cache', ...libraries.sort()].filter((path) => existsSync(path));
  const own = [...releaseFiles(programRoot())].filter(([path]) =>
    /^(package\.json|dist\/trireme\.mjs|dist\/.*dashboard.*|node_modules\/.*|native\/.*)$/.test(path),
  );
  return new Map([
    ...system.map((path) => [path.slice(1), realpathSync(path)] as const),
    ...own.map(([path, source]) => [`${dashboardImageRoot.slice(1)}/${path}`, source] as const),
  ]);
}
