import type { VolumeMount } from '@trireme/schema/types/core/v1';
import type { PodContainer } from './pod-container.ts';

/** The absolute paths in a line, without those of the runtime itself. */
export const pathsIn = (line: string): readonly string[] =>
  (line.match(/(?<![\w/.:])\/[\w.@+-][\w./@+-]*/g) ?? []).filter((path) => !/^\/(proc|bin\/(ba)?sh$)/.test(path));

/** The innermost mount that has the path. */
export function mountOf({ spec }: PodContainer, path: string): VolumeMount | undefined {
  return (spec.volumeMounts ?? [])
    .filter(({ mountPath }) => `${path}/`.startsWith(`${mountPath.replace(/\/$/, '')}/`))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length)[0];
}
