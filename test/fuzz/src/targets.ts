import type { FuzzTarget } from './target.ts';

/** Each target is a file of `targets/`. The fuzzer follows the coverage of these paths. */
export const coveredPaths: ReadonlyMap<string, readonly string[]> = new Map([
  ['http1', ['protocols/http1/src/']],
  ['http2', ['protocols/http2/src/']],
  ['dns', ['network/dns/src/']],
  ['protobuf', ['base/src/protobuf/', 'schema/src/protobuf/', 'schema/src/decode/', 'schema/src/json/']],
  ['cel', ['api/cel/src/', 'foundation/patterns/src/']],
  ['selectors', ['api-machinery/src/selectors/', 'api-machinery/src/meta/names.ts']],
  ['patches', ['api-machinery/src/patch/', 'api-machinery/src/apply/', 'schema/src/decode/', 'schema/src/json/']],
  ['backups', ['store/src/snapshot-file/', 'store/src/backup/', 'backup/src/archive/', 'snapshot-records.ts']],
]);

const sharedNames = (): string =>
  [Object.prototype, Array.prototype, Object].map((shared) => Reflect.ownKeys(shared).length).join();

/** Loads a target. Its check also fails if an input adds a property to all objects. */
export async function loadTarget(name: string): Promise<FuzzTarget> {
  const { target } = (await import(`./targets/${name}.ts`)) as { readonly target: FuzzTarget };
  const before = sharedNames();
  const after = (isAccepted: boolean): boolean => {
    if (sharedNames() !== before) throw new Error('the input changed a built-in prototype');
    return isAccepted;
  };
  return {
    ...target,
    check(input) {
      const result = target.check(input);
      return result instanceof Promise ? result.then(after) : after(result);
    },
  };
}

/** An input that takes more CPU time is a finding. A check parses it several times. */
export const slowMs = 1_000;

/** The CPU time of this thread, which does not depend on the load of the machine. */
export function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
