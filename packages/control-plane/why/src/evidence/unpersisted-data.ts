import { type Finding, failing } from '../finding.ts';
import { mountOf, type PodContainer, volumeOf } from '../pod/pod-container.ts';
import { podEvidence, type Reading } from '../reads.ts';
import { present } from '../wording.ts';

const isScratch = (path: string): boolean => /\/(te?mp|run|logs?|\.?cache)\/|\.(log|pid|lock|out)$/.test(path);

/** Tells if the program keeps its files where they end with the pod. Many programs mean to, so only an unused claim makes it a cause. */
export function* unpersistedData(container: PodContainer): Reading<Pick<Finding, 'details' | 'causes'>> {
  const { pod, spec } = container;
  const { written = [], directories = [] } =
    (yield* podEvidence(pod))?.files?.find((each) => each.container === spec.name) ?? {};
  const paths = [...written, ...directories.filter((path) => /data\b|^\/var\/lib\//.test(path))].filter(
    (path) => !isScratch(path),
  );
  const volumes = paths.map((path) => volumeOf(container, mountOf(container, path)));
  const [[path], [volume]] = [paths, volumes];
  if (!path || volumes.some((each) => each && !each.emptyDir)) return {};
  const details = (pod.spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim: claim }) => {
    const mount = spec.volumeMounts?.find((each) => each.name === name);
    return present(
      claim &&
        `the claim ${claim.claimName} is ${mount ? `mounted at ${mount.mountPath}, where the program writes no file now` : 'not mounted in this container'}`,
    );
  });
  const place = volume
    ? `in the emptyDir "${volume.name}", which ends with the pod`
    : 'outside its volumes, where files end with the container';
  const isWritten = written.includes(path);
  const message = `${isWritten ? 'writes' : 'works in'} ${path} ${place}`;
  if (!isWritten || details.length === 0)
    return { details: isWritten || volume || details.length > 0 ? [`"${spec.name}" ${message}`, ...details] : [] };
  const next = "If this data must last, mount the claim at the program's directory.";
  return { causes: [failing(pod, 'DataNotPersisted', message, { isGuess: true, details, next })] };
}
