import { remember } from '@trireme/base';
import {
  type CelEnvironment,
  type CelType,
  celTypes,
  createCelEnvironment,
  mapsByDomain,
  readQuantity,
  readSemver,
} from '@trireme/cel';
import type { Device, DeviceAttribute } from '@trireme/schema/types/resource/v1';

/** The most attributes and capacities of a device. */
const maxProperties = 32;
const maxCachedSelectors = 256;

/** Values by domain and name: `device.attributes["gpu.example.com"].model`. */
function propertiesOf(value: CelType): CelType {
  const names = celTypes.map({ kind: 'string', maxSize: 32 }, value, maxProperties);
  return celTypes.map({ kind: 'string', maxSize: 63 }, names, maxProperties);
}

const deviceType = celTypes.object('kubernetes.DRADevice', {
  driver: { kind: 'string', maxSize: 63 },
  attributes: propertiesOf({ kind: 'any', maxSize: 64 }),
  capacity: propertiesOf(celTypes.object('kubernetes.Quantity')),
  allowMultipleAllocations: { kind: 'bool', maxSize: 1 },
});

type Compiled = ReturnType<CelEnvironment['compile']>;

let environment: CelEnvironment | undefined;
const compiled = new Map<string, Compiled>();

/** Compiles a CEL expression that selects devices. */
export function compileSelector(expression: string): Compiled {
  const known = compiled.get(expression);
  if (known) return known;
  environment ??= createCelEnvironment({ variables: { device: deviceType }, libraries: ['bindings'] });
  const program = environment.compile(expression);
  if (compiled.size >= maxCachedSelectors) compiled.clear();
  compiled.set(expression, program);
  return program;
}

/** Whether the device matches, or the text of an error. */
type Answer = boolean | string;

/** Pods of one workload ask each device the same questions. */
const answersOf = remember((_: Device) => new Map<string, Answer>());

export function evaluateSelector(expression: string, driver: string, device: Device): Answer {
  const answers = answersOf(device);
  const key = `${driver} ${expression}`;
  const answer = answers.get(key) ?? evaluate(expression, driver, device);
  if (answers.size >= maxCachedSelectors) answers.clear();
  answers.set(key, answer);
  return answer;
}

function evaluate(expression: string, driver: string, device: Device): Answer {
  const program = compileSelector(expression);
  if ('error' in program) return `CEL compile error: ${program.error}`;
  const { attributes, capacity, allowMultipleAllocations = false } = device;
  const result = program.evaluate({
    device: {
      driver,
      allowMultipleAllocations,
      attributes: byDomain(driver, attributes, attributeValue),
      capacity: byDomain(driver, capacity, ({ value }) => readQuantity(value)),
    },
  });
  if ('error' in result) return `CEL runtime error: ${result.error.message}`;
  return typeof result.value === 'boolean' ? result.value : 'CEL runtime error: the result is not a bool';
}

function attributeValue({ int, bool, string, version }: DeviceAttribute): unknown {
  if (int !== undefined) return BigInt(int);
  return version === undefined ? (bool ?? string) : readSemver(version);
}

/** A name without a domain belongs to the domain of the driver. */
function byDomain<T>(driver: string, properties: Readonly<Record<string, T>> = {}, read: (value: T) => unknown) {
  const all = Object.entries(properties).map(([key, value]) => {
    const slash = key.indexOf('/');
    return { domain: slash < 0 ? driver : key.slice(0, slash), entry: [key.slice(slash + 1), read(value)] as const };
  });
  const domains = [...Map.groupBy(all, ({ domain }) => domain)];
  return mapsByDomain(
    Object.fromEntries(domains.map(([domain, own]) => [domain, Object.fromEntries(own.map(({ entry }) => entry))])),
  );
}
