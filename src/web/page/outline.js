// Finds the named entries of a scenario in its text, which may have errors.

import { yamlLanguage } from "@codemirror/lang-yaml";

/** @typedef {ReturnType<typeof yamlLanguage.parser.parse>} Tree */
/** @typedef {Tree["topNode"]} SyntaxNode */
/** @typedef {{section: string, name: string, node: SyntaxNode}} Entry The name is as the text writes it. */

/**
 * The entries of all sections.
 * @param {string} text
 * @param {Tree} tree
 */
export function entriesOf(text, tree = yamlLanguage.parser.parse(text)) {
  /** @type {Entry[]} */
  const entries = [];
  for (const pair of tree.topNode.getChild("Document")?.getChild("BlockMapping")?.getChildren("Pair") ?? []) {
    const section = nameOf(pair, text);
    for (const node of ["Pair", "Item"].flatMap((kind) => pair.lastChild?.getChildren(kind) ?? [])) {
      entries.push({ section, name: nameOf(node, text), node });
    }
  }
  return entries;
}

/**
 * Whether an import is that of a list of applications. Any other import has user groups.
 * @param {string} text
 */
export function isList(text) {
  return entriesOf(text).every(({ section }) => section !== "users");
}

/**
 * The share of the services of an import that a later one has too. Hosts do not count, since unrelated clusters give
 * them the same name.
 * @param {string} earlier
 * @param {string} later
 */
export function keptShare(earlier, later) {
  const before = workloads(earlier);
  const after = new Set(workloads(later));
  return before.filter((name) => after.has(name)).length / Math.max(before.length, 1);
}

/**
 * The names of the services on which no other runs.
 * @param {string} text
 */
function workloads(text) {
  const services = entriesOf(text).filter(({ section }) => section === "services");
  const hosts = new Set();
  for (const { node } of services) {
    const value = node.lastChild?.getChildren("Pair").find((pair) => nameOf(pair, text) === "runs_on")?.lastChild;
    if (!value) continue;
    for (const host of [value, ...value.getChildren("Item")]) hosts.add(nameOf(host, text));
  }
  return services.map(({ name }) => name).filter((name) => !hosts.has(name));
}

/**
 * The key of a pair, or the text of any other node.
 * @param {SyntaxNode} node
 * @param {string} text
 */
function nameOf(node, text) {
  const { from, to } = node.getChild("Key") ?? node;
  return text.slice(from, to);
}
