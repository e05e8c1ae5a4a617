/**
 * Puts the names of fields into words. The bools of a store type are meant for people, and show by their
 * names. Those of the node are meant for programs, and show only if they have words here.
 */
import { timeFormOf } from "@lattice/rpc/reflecting";
import { daemon } from "@lattice/proto";
import type { FieldInfo } from "@protobuf-ts/runtime";
import { isBool, isMark } from "../fields/message.ts";
import { kebabCase } from "../fields/names.ts";

const NODE_FIELDS: ReadonlySet<FieldInfo> = new Set(
  Object.values<object>(daemon).flatMap((type) => (type as { fields?: FieldInfo[] }).fields ?? []),
);

const NODE_WORDS: Readonly<Record<string, string>> = {
  self: "this device",
  same: "in sync",
  rebuilding: "rebuilding",
  cut: "cut by a removal",
  "cut-count": "cut by removals",
  "intention-count": "writes",
  "floating-count": "held back",
  "poison-count": "without effect",
  "projected-count": "applied",
  "projection-paused": "paused",
  "live-peers": "connected",
  "store-prev": "previous",
  "witness-seq": "position in log",
  "other-set": "has other writes",
};

/** Omits the unit of a time. Returns an empty text for a field that people do not see. */
export function labelOf(field: FieldInfo): string {
  const name = kebabCase(timeFormOf(field) === "ms" ? field.name.slice(0, -"_ms".length) : field.name);
  const spaced = name.replaceAll("-", " ");
  return NODE_FIELDS.has(field) ? (NODE_WORDS[name] ?? (isBool(field) ? "" : spaced)) : spaced;
}

/** The values of a store type's enum keep their names, because people also type them. */
export function enumLabel(field: FieldInfo, name: string): string {
  return (NODE_FIELDS.has(field) && name.includes("-") ? NODE_WORDS[name] : undefined) ?? name;
}

/** Whether the field shows only if it is true. */
export function isRemark(field: FieldInfo): boolean {
  return NODE_FIELDS.has(field) ? isBool(field) : isMark(field);
}
