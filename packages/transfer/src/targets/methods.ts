/**
 * Recognizes the methods for imports and exports by the fields of their messages. This package knows no store type by
 * name, so any type with such methods has tables, keys or a log.
 */
import { isBytes, isRepeated, jsonFormOf, type ReflectedType } from "@lattice/rpc/reflecting";

export interface Method {
  readonly name: string;
  readonly kind: string;
  readonly request: ReflectedType;
  readonly reply: ReflectedType;
}

export type Purpose = keyof typeof TESTS;

const TESTS = {
  dump: ({ kind, request, reply }) => kind === "query" && has(request, "table", "cursor") && hasRows(reply),
  load: ({ kind, request }) => kind === "command" && has(request, "table", "dry_run") && hasRows(request),
  fields: ({ kind, request, reply }) => kind === "query" && has(request, "table") && has(reply, "fields"),
  // Other methods, such as a restore, take the same fields.
  delete: ({ name, request }) => /^delete$/i.test(name) && has(request, "table", "id"),
  tables: ({ name }) => name === "Tables",
  access: ({ name }) => name === "FollowAccess",

  list: (method) => isPaged(method, "key", "value") && hasBytes(method.request, "prefix"),
  batch: ({ kind, request }) => kind === "command" && hasList(request, "writes", "key", "value"),
  compare: ({ kind, request, reply }) =>
    kind === "query" && hasList(request, "pairs", "key", "value") && has(reply, "comparisons"),

  read: (method) => isPaged(method, "content", "hash", "author"),
  append: ({ kind, request }) => kind === "command" && hasBytes(request, "content"),
} satisfies Record<string, (method: Method) => boolean>;

/** Leaves out a purpose that several methods fit, because nobody can know which one is meant. */
export function methodsByPurpose(methods: readonly Method[]): ReadonlyMap<Purpose, Method> {
  const found = Object.entries(TESTS).map(([purpose, fits]) => [purpose, methods.filter(fits)] as const);
  return new Map(
    found.flatMap(([purpose, all]) => (all.length === 1 ? [[purpose as Purpose, all[0]!]] : [])),
  );
}

export function has({ fields }: ReflectedType, ...names: readonly string[]): boolean {
  return names.every((name) => fields.some((field) => field.name === name));
}

function isPaged({ kind, request, reply }: Method, ...names: readonly string[]): boolean {
  const hasCursors = hasBytes(request, "cursor") && hasBytes(reply, "next");
  return kind === "query" && hasCursors && hasList(reply, "entries", ...names);
}

function hasRows({ fields }: ReflectedType): boolean {
  return fields.some((field) => field.name === "rows" && isRepeated(field) && jsonFormOf(field) === "object");
}

function hasList({ fields }: ReflectedType, listName: string, ...names: readonly string[]): boolean {
  const list = fields.find(({ name }) => name === listName);
  return list?.kind === "message" && hasBytes(list.T(), ...names);
}

function hasBytes({ fields }: Pick<ReflectedType, "fields">, ...names: readonly string[]): boolean {
  return names.every((name) => fields.some((field) => field.name === name && isBytes(field)));
}
