import { relative } from 'node:path';
import {
  type Expression,
  isAsExpression,
  isBinaryExpression,
  isCallExpression,
  isDeleteExpression,
  isElementAccessExpression,
  isIdentifier,
  isNewExpression,
  isObjectLiteralExpression,
  isParenthesizedExpression,
  isSatisfiesExpression,
  isVariableDeclaration,
  type Node,
  type SourceFile,
  SyntaxKind,
} from 'typescript/unstable/ast';
import { API, type Checker, SymbolFlags, type Type, TypeFlags } from 'typescript/unstable/sync';

// Forms that have caused the same fault twice. The first rule needs types, which Biome's plugins do not have.
export const rules = {
  'plain-table':
    "every plain object has keys such as 'constructor', and this key can be any text. Use getOwn or setOwn of @trireme/base, or a Map",
  'url-base':
    "a text such as '//host/x' replaces the host of the base. Use urlAt or resolveReference of @trireme/async",
} as const;

export interface Finding {
  /** Relative to the root. */
  readonly file: string;
  readonly line: number;
  readonly rule: keyof typeof rules;
}

/** Checks the files of a TypeScript project for which `isChecked` is true. It gets paths relative to `root`. */
export function findBannedForms(root: string, configFile: string, isChecked: (file: string) => boolean): Finding[] {
  const api = new API({ cwd: root });
  try {
    const project = api.updateSnapshot({ openProjects: [configFile] }).getProject(configFile);
    const names = project?.program.getSourceFileNames().filter((name) => isChecked(relative(root, name))) ?? [];
    if (!project || names.length === 0) throw new Error(`find banned forms: ${configFile} has no file to check`);
    return names.flatMap((name) => {
      const source = project.program.getSourceFile(name);
      return source ? findingsIn(project.checker, source, relative(root, name)) : [];
    });
  } finally {
    api.close();
  }
}

function findingsIn(checker: Checker, source: SourceFile, file: string): Finding[] {
  const findings: Finding[] = [];
  const report = (node: Node, rule: Finding['rule']): void => {
    findings.push({ file, line: source.text.slice(0, node.getStart()).split('\n').length, rule });
  };
  const visit = (node: Node): void => {
    const [object, key] = lookupOf(node)?.map(withoutCasts) ?? [];
    if (object && key && isOpen(checker, node, key) && isPlainObject(checker, object)) report(node, 'plain-table');
    if (hasUrlBase(node) && file !== 'packages/foundation/async/src/urls.ts') report(node, 'url-base');
    node.forEachChild(visit);
  };
  visit(source);
  return findings;
}

/** The object and the key of `object[key]` and `key in object`. `delete` only touches own keys. */
function lookupOf(node: Node): readonly [Expression, Expression] | undefined {
  if (isElementAccessExpression(node) && !isDeleteExpression(node.parent))
    return [node.expression, node.argumentExpression];
  const isIn = isBinaryExpression(node) && node.operatorToken.kind === SyntaxKind.InKeyword;
  return isIn ? [node.right, node.left] : undefined;
}

function withoutCasts(node: Expression): Expression {
  const isWrapped = isAsExpression(node) || isSatisfiesExpression(node) || isParenthesizedExpression(node);
  return isWrapped ? withoutCasts(node.expression) : node;
}

/** True for an object literal, and for a variable of any file that starts as one. */
function isPlainObject(checker: Checker, node: Expression): boolean {
  if (!isIdentifier(node)) return isObjectLiteralExpression(node);
  const named = checker.getSymbolAtLocation(node);
  const symbol = named && named.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(named) : named;
  const declaration = symbol?.declarations[0]?.resolve();
  const value = declaration && isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  return value !== undefined && isObjectLiteralExpression(withoutCasts(value));
}

/** The enums of the API have union types before they are validated. So a key that needs `in` is open whatever its type is. */
function isOpen(checker: Checker, lookup: Node, key: Expression): boolean {
  if (key.kind === SyntaxKind.StringLiteral || key.kind === SyntaxKind.NumericLiteral) return false;
  const type = checker.getTypeAtLocation(key);
  return isAnyText(type) || (isBinaryExpression(lookup) && type?.isUnionType() === true);
}

function isAnyText(type: Type | undefined): boolean {
  if (type?.isUnionType() || type?.isIntersectionType()) return type.getTypes().some(isAnyText);
  return ((type?.flags ?? 0) & (TypeFlags.String | TypeFlags.Any | TypeFlags.Unknown)) !== 0;
}

function hasUrlBase(node: Node): boolean {
  if (!isNewExpression(node) && !isCallExpression(node)) return false;
  const base = node.arguments?.[1];
  if (!base || !/^(globalThis\.)?URL(\.parse|\.canParse)?$/.test(node.expression.getText())) return false;
  return base.getText() !== 'import.meta.url';
}
