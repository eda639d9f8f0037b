/** A runtime that a RuntimeClass can name. */
export interface RuntimeHandler {
  readonly name: string;
  /** containerd's `runtime_type`. */
  readonly type: string;
  /** For the shim of runc: the program that it runs in place of runc. */
  readonly binary?: string;
}

export const runcShim = 'io.containerd.runc.v2';

/** The handlers by the program that shows that the machine has them. A shim's name gives its type. */
const handlerNames: Readonly<Record<string, string>> = {
  crun: 'crun',
  youki: 'youki',
  'nvidia-container-runtime': 'nvidia',
  'nvidia-container-runtime.cdi': 'nvidia-cdi',
  'containerd-shim-runsc-v1': 'runsc',
  'containerd-shim-kata-v2': 'kata',
  'containerd-shim-spin-v2': 'spin',
  'containerd-shim-wasmedge-v1': 'wasmedge',
  'containerd-shim-wasmtime-v1': 'wasmtime',
};

/** `locate` returns the path of a program, if the machine has it. */
export async function findRuntimeHandlers(
  locate: (program: string) => Promise<string | undefined>,
): Promise<readonly RuntimeHandler[]> {
  const found: RuntimeHandler[] = [];
  for (const [program, name] of Object.entries(handlerNames)) {
    const binary = await locate(program);
    if (binary === undefined) continue;
    const shim = /^containerd-shim-(\w+)-(v\d)$/.exec(program);
    found.push(shim ? { name, type: `io.containerd.${shim[1]}.${shim[2]}` } : { name, type: runcShim, binary });
  }
  return found;
}
