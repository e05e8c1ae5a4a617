/**
 * The unsaved input of a message form. It is plain data, so it can be stored. It contains only changed
 * fields; others have their initial value.
 */
import { type ElementInfo, elementOf, hasPresence, isBytes, isRepeated } from "@lattice/rpc/reflecting";
import { ScalarType, type FieldInfo } from "@protobuf-ts/runtime";
import type { BytesForm } from "../text/bytes-text.ts";
import { enumValues } from "./field.ts";

export type ElementDraft =
  /** A string, number or bytes. */
  | { readonly kind: "text"; readonly text: string; readonly form?: BytesForm }
  | { readonly kind: "bool"; readonly checked: boolean }
  | { readonly kind: "enum"; readonly number: number }
  | { readonly kind: "message"; readonly message: MessageDraft };

export type FieldDraft =
  | { readonly kind: "single"; readonly isPresent: boolean; readonly element: ElementDraft }
  | { readonly kind: "list"; readonly items: readonly ElementDraft[] }
  | { readonly kind: "map"; readonly entries: readonly MapEntryDraft[] };

export interface MapEntryDraft {
  readonly key: ElementDraft;
  readonly value: ElementDraft;
}

/** Keys are field names in the `.proto`. */
export interface MessageDraft {
  readonly [field: string]: FieldDraft;
}

export const EMPTY_DRAFT: MessageDraft = {};

export function startOfElement(element: ElementInfo): ElementDraft {
  switch (element.kind) {
    case "message":
      return { kind: "message", message: EMPTY_DRAFT };
    case "enum":
      return { kind: "enum", number: enumValues(element)[0]?.[1] ?? 0 };
    case "scalar":
      if (element.T === ScalarType.BOOL) return { kind: "bool", checked: false };
      return isBytes(element) ? { kind: "text", text: "", form: "text" } : { kind: "text", text: "" };
  }
}

function startOfField(field: FieldInfo): FieldDraft {
  if (field.kind === "map") return { kind: "map", entries: [] };
  if (isRepeated(field)) return { kind: "list", items: [] };
  return { kind: "single", isPresent: !hasPresence(field), element: startOfElement(elementOf(field)) };
}

/**
 * Returns the stored input, or the initial value if there is none or if it belongs to another kind of field.
 */
export function fieldDraft(draft: MessageDraft, field: FieldInfo): FieldDraft {
  const start = startOfField(field);
  const kept = Object.hasOwn(draft, field.name) ? draft[field.name] : undefined;
  if (kept === undefined || kept.kind !== start.kind) return start;
  if (kept.kind === "single" && start.kind === "single" && kept.element.kind !== start.element.kind)
    return start;
  return kept;
}

/** Changes a field. If it is a member of a oneof, removes the other members. */
export function withField(
  draft: MessageDraft,
  fields: readonly FieldInfo[],
  change: { readonly field: FieldInfo; readonly to: FieldDraft },
): MessageDraft {
  const next: Record<string, FieldDraft> = { ...draft, [change.field.name]: change.to };
  const { oneof } = change.field;
  if (oneof === undefined || change.to.kind !== "single" || !change.to.isPresent) return next;
  for (const other of fields) {
    if (other.oneof !== oneof || other === change.field) continue;
    const left = fieldDraft(draft, other);
    if (left.kind === "single") next[other.name] = { ...left, isPresent: false };
  }
  return next;
}
