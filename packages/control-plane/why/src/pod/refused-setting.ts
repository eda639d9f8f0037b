import type { ApiObject } from '@trireme/schema';
import { configmaps, secrets } from '@trireme/schema/resources';
import { type Finding, failing } from '../finding.ts';
import { keysOf } from '../missing.ts';
import { isLookupError } from '../network/addresses-in.ts';
import { get, type Reading } from '../reads.ts';
import { kubectlOn, listed, present, titleOf } from '../wording.ts';
import { mountOf, type PodContainer, pathsIn } from './pod-container.ts';
import { mountedFiles, type Setting, variablesOf } from './settings.ts';

const complaint =
  /invalid|illegal|unknown|unrecognized|unsupported|unexpected|malformed|syntax|pars(e|ing)|unmarshal|convert|NumberFormat|ValueError|\bbad\b|not (an? |valid|allowed|defined|supported)|must |expected|out of range|duplicate|empty|emerg/i;
const maxFileLines = 2000;

/** Traces a program's complaint to the variable, the argument or the line of a mounted file that the complaint quotes. */
export function* refusedSetting(container: PodContainer, log: readonly string[]): Reading<Finding | undefined> {
  const { pod, spec, title } = container;
  // Some programs quote the setting in the line above their complaint.
  const complaints = log
    .filter((line, at) => complaint.test(line) || (/^\W+ ['"]/.test(line) && complaint.test(log[at + 1] ?? '')))
    .slice(-3)
    .toReversed();
  if (complaints.length === 0) return undefined;
  const [variables, files] = [yield* variablesOf(pod, spec), yield* mountedFiles(pod, spec)];
  for (const line of complaints) {
    const words = new Set(wordsOf(line));
    const quoted = [...line.matchAll(/(?<!\w)["'`‘]([^"'`’]{2,100})["'`’]/g)].map(([, text = '']) =>
      text.replace(/\\+n?\\*$/, ''),
    );
    // Plain words and small numbers are in many lines by chance.
    const isCited = (text: string): boolean =>
      quoted.includes(text) || (words.has(text) && text.length > 3 && /[^a-z]/i.test(text));
    const file = files.find(
      ({ name }) => pathsIn(line).includes(name) || (name.includes('.') && words.has(name.replace(/.*\//, ''))),
    );
    if (file) {
      const [, number] = /(?:\bline:? |\.[a-z]+:)(\d+)/i.exec(line.replace(/\.(go|java|rs):/g, '')) ?? [];
      const rows = file.value.split('\n', maxFileLines);
      return refused(container, file, rows[Number(number) - 1] ?? rows.find((row) => wordsOf(row).some(isCited)));
    }
    const isNamed = (name: string): boolean => words.has(name) && /^[A-Z\d_]{4,}$/.test(name);
    const variable =
      variables.find(({ name }) => isNamed(name)) ??
      variables.find(({ value }) => isCited(value.trim().replace(/^["']|["']$/g, '')));
    if (variable) return refused(container, variable, `${variable.name}=${JSON.stringify(variable.value)}`);
    const secret = spec.env?.find(({ name }) => isNamed(name))?.valueFrom?.secretKeyRef;
    if (secret) {
      return failing(
        pod,
        'SettingRefused',
        `takes a value that its program refuses from the key "${secret.key}" of secret/${secret.name}`,
        {
          isGuess: true,
          next: 'Check the value for a newline at its end, for quotes, and for being encoded twice.',
        },
      );
    }
    const argument = [...(spec.command ?? []).slice(1), ...(spec.args ?? [])].find(
      (each, at, all) =>
        (each.startsWith('-') || all[at - 1]?.startsWith('--')) &&
        [each, ...each.split('='), each.replace(/^-|=.*/g, '')].some(isCited),
    );
    if (argument) {
      return failing(
        pod,
        'SettingRefused',
        `gives its ${title} the argument "${argument}", which the program refuses`,
        {
          isGuess: true,
          next: adviceFor(argument) ?? `Correct or remove the argument, as ${spec.image} expects it.`,
        },
      );
    }
    // A script has the text of its own messages.
    for (const each of files.filter(({ name, value }) => !/\.(sh|py|js)$/.test(name) && !value.startsWith('#!'))) {
      const row = each.value.split('\n', maxFileLines).find((text) => wordsOf(text).some(isCited));
      if (row) return refused(container, each, row);
    }
  }
  return undefined;
}

const wordsOf = (text: string): readonly string[] => text.slice(0, 1000).split(/[\s"'`‘’=,;()[\]\\]+|[:.](?=\s|$)/);

function refused({ pod, title }: PodContainer, { name, source }: Setting, text = ''): Finding {
  const message = source
    ? `has a value in its key "${source.key}" that the ${title} gets as ${name}, and refuses`
    : `sets ${name} to a value that its ${title} refuses`;
  return failing(source?.map ?? pod, 'SettingRefused', message, {
    isGuess: true,
    details: present(!/pass|secret|token|:\/\/\S*@/i.test(text.slice(0, 300)) && text.slice(0, 300)),
    next: adviceFor(text) ?? 'Correct the value.',
    command: source && kubectlOn(source.map, 'edit'),
  });
}

function adviceFor(text: string): string | undefined {
  if (/\de\+\d\d/.test(text))
    return 'Write the number in digits. Helm prints large numbers with an exponent: quote the value, or pipe it to int64 in the template.';
  if (/\$\{?[A-Z_]{2}/.test(text))
    return 'Kubernetes expands only $(NAME), and only in "env", "command" and "args". Correct the value.';
  return /^-[\w-]+ /.test(text) ? 'Write a flag and its value as separate items, or join them with "=".' : undefined;
}

/** A finding if the line misses a variable that neither "env" nor "envFrom" gives. */
export function* unsetVariable({ pod, spec, title }: PodContainer, line: string): Reading<Finding | undefined> {
  const names = spec.env?.map(({ name }) => name) ?? [];
  const [, unexpanded] = /\$\(([A-Z]\w+)\)/.exec(line) ?? [];
  const [, unset] = /not (set|specified|defined)|unset|unbound|missing|required|must (be set|specify)|KeyError/i.test(
    line,
  )
    ? (/\b([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)\b/.exec(line) ?? [])
    : [];
  if (unexpanded && names.includes(unexpanded)) {
    return failing(pod, 'VariableNotExpanded', `uses $(${unexpanded}) before it defines the variable`, {
      next: 'Move the variable up in "env": a value can use only the variables above it, and nothing expands the values of a ConfigMap.',
    });
  }
  const name = unexpanded ?? unset;
  if (!name || names.includes(name)) return undefined;
  const details = [`its variables: ${listed(names)}`];
  for (const { configMapRef, secretRef, prefix = '' } of spec.envFrom ?? []) {
    const source = yield* get<ApiObject>(
      configMapRef ? configmaps : secrets,
      (configMapRef ?? secretRef)?.name ?? '',
      pod.metadata.namespace,
    );
    if (source === 'absent') continue;
    const given = source && keysOf(source)?.map((key) => prefix + key);
    if (!source || !given || given.includes(name)) return undefined;
    details.push(`${titleOf(source)} gives one variable for each key: ${listed(given)}`);
  }
  return failing(pod, 'VariableNotSet', `sets no variable ${name} for its ${title}`, {
    details,
    next: `If the program needs this variable, add it to "env"${spec.envFrom ? ', or give it a key of its own in a source of "envFrom"' : ''}.`,
  });
}

/** A finding if a client has more than a name as its host, or has got no host and tries a local socket. */
export function* wrongHostSetting(container: PodContainer, line: string): Reading<Finding | undefined> {
  const { pod, spec, title } = container;
  const isLocal = /connect.{0,60}socket ['"]\//i.test(line) && pod.spec.containers.length === 1 && !spec.ports;
  if (!isLocal && !isLookupError(line)) return undefined;
  const variables = yield* variablesOf(pod, spec);
  if (isLocal && !pathsIn(line).some((path) => mountOf(container, path))) {
    const names = new Set([...variables, ...(spec.env ?? [])].map(({ name }) => name));
    return failing(pod, 'ConnectsToItself', `gives the client in its ${title} no host, so it tries a local socket`, {
      isGuess: true,
      details: [`its variables: ${listed([...names], 10)}`],
      next: 'Put the name of the Service into the variable or the argument that the program reads.',
    });
  }
  const wrong = variables.find(
    ({ name, value }) =>
      /HOST(NAME)?$/.test(name) &&
      /^[\w+.-]+:[\w./:-]+$/.test(value) &&
      [`"${value}"`, `'${value}'`, `${value}:`].some((text) => line.replace(/: /g, ' ').includes(text)),
  );
  return (
    wrong &&
    failing(pod, 'NameInvalid', `looks up all of ${wrong.name}=${wrong.value} as the name of a host`, {
      isGuess: true,
      next: 'Give only the name, without a scheme or a port.',
    })
  );
}
