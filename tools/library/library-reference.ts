import type { Item, Library } from './read-library.ts';

interface Section {
  readonly entryPoint: string;
  /** Exports that are described, in this order. Other values are only named. */
  readonly described: readonly string[];
  /** Replaces the names of the other exports. */
  readonly instead?: string;
}

const sections: readonly Section[] = [
  {
    entryPoint: 'trireme',
    described: [
      ...['createCluster', 'CreateClusterOptions', 'Cluster', 'ServedCluster', 'ClusterMember', 'ClusterNode'],
      ...['simulate', 'SeedOptions', 'SimulateOptions', 'Simulation', 'simulateProgram', 'ProgramOptions'],
    ],
  },
  {
    entryPoint: 'trireme/client',
    described: [
      'createApiClient',
      'ApiClient',
      'createInformerFactory',
      'Informer',
      'ControllerDefinition',
      'ReconcileContext',
      'startControllers',
      'StartControllersOptions',
    ],
  },
  { entryPoint: 'trireme/client/node', described: ['createHttpsTransport'] },
  {
    entryPoint: 'trireme/resources',
    described: [],
    instead: 'A constant for each resource of Kubernetes, such as `pods`, and its types, such as `corev1.Pod`.',
  },
  { entryPoint: 'trireme/scheduler', described: ['PluginFactory', 'Plugin'] },
  { entryPoint: '@trireme/cluster', described: [] },
  { entryPoint: '@trireme/store', described: ['createMember', 'MemberDeps', 'Member'] },
];

/** Types that users reach through a described type. Each is described after that type. */
const reachedThrough: Readonly<Record<string, string>> = { ApiClient: 'resource', Member: 'kv' };

/** The page docs/reference/library.md. */
export function libraryReference(api: Library): string {
  const others = [...api.sources]
    .filter(([, source]) => !sections.some(({ entryPoint }) => api.sources.get(entryPoint) === source))
    .map(([name]) => name);
  return `${[
    '# The library',
    'Generated from the types by `npm run library`. It shows the first paragraph of each docstring; your editor shows all. ' +
      '[exports.txt](../../tools/library/exports.txt) names all exports, types included.',
    ...sections.flatMap((section) => sectionText(api, section)),
    '## Other entry points',
    `${codeList(others)}.`,
  ].join('\n\n')}\n`;
}

function sectionText(api: Library, { entryPoint, described, instead }: Section): readonly string[] {
  const { sources } = api;
  const exports = api.exportsOf(entryPoint);
  const aliases = [...sources.keys()].filter(
    (name) => name !== entryPoint && sources.get(name) === sources.get(entryPoint),
  );
  const shown = new Set<string>();
  const descriptions = described.flatMap((name) => {
    const item = exports.find((each) => each.name === name);
    if (!item) throw new Error(`cannot describe ${name}: ${entryPoint} does not export it`);
    const reached = item.members().find((member) => member.name === reachedThrough[name]);
    return [...itemText(item, shown), ...(reached ? itemText(reached.result(), shown) : [])];
  });
  const rest = exports.filter(({ name, isValue }) => isValue && !described.includes(name)).map(({ name }) => name);
  return [
    `## \`${entryPoint}\``,
    ...(aliases.length > 0 ? [`Also ${codeList(aliases)}.`] : []),
    instead ?? `${described.length > 0 ? 'Beside those below, it' : 'It'} exports ${codeList(rest)}.`,
    ...descriptions,
  ];
}

/** `shown` has the rows of earlier types, so that a type does not repeat the members that it inherits. */
function itemText(item: Item, shown: Set<string>): readonly string[] {
  const heading = `### \`${item.name}\``;
  if (item.isValue) {
    // The compiler prints overloads as '{ (a): A; (b): B; }'.
    const signatures = oneLine(item.code())
      .replace(/^\{ (.*); \}$/, '$1')
      .split(/; (?=\()/);
    return [heading, ...signatures.map((signature) => `\`${signature}\``), summary(item)].filter(Boolean);
  }
  const base = /^[^{]*?\bextends ([^{]*?)\s*\{/.exec(item.code().replace(/<.*?>/, ''))?.[1];
  const inherited = (member: Item): boolean => base !== undefined && shown.has(row(member));
  const rows = item.members().filter((member) => !inherited(member));
  const hasOmitted = rows.length < item.members().length;
  const list = rows.map(row).join('\n');
  for (const member of rows) shown.add(row(member));
  return [heading, summary(item), hasOmitted ? `Extends \`${base}\`.` : '', list].filter(Boolean);
}

function row(member: Item): string {
  const code = oneLine(member.code()).replace(/;$/, '');
  const short = /^\w+\?:/.test(code)
    ? code.replace(/ \| undefined$/, '').replace(/^(\w+\?: )\((\(.*)\)$/, '$1$2')
    : code;
  return `- \`${short}\` ${summary(member)}`.trim();
}

/** Without comments and `readonly`. */
function oneLine(code: string): string {
  return code
    .replaceAll(/\/\*.*?\*\/|\breadonly /gs, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(?<=\() |,? (?=\))|(?<=: )\| /g, '');
}

const summary = (item: Item): string => (item.docstring().split(/\n\s*\n/)[0] ?? '').replaceAll(/\s+/g, ' ').trim();

const codeList = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');
