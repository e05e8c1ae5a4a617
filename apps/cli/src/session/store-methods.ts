/**
 * Reads the methods of a store type from the node's descriptors. The command line knows no store type by
 * name.
 */
import { hasPresence, helpOf, isRepeated, SUMMARY_OPTION } from "@lattice/rpc/reflecting";
import { methodKindOf, type MethodKind } from "@lattice/rpc/internal/method-kind";
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import type { shippedStoreTypes } from "@lattice/runtime/offered-types";
import type { FieldInfo } from "@protobuf-ts/runtime";
import type { ServiceInfo } from "@protobuf-ts/runtime-rpc";
import {
  namedFields,
  parseArguments,
  positionalFields,
  takesText,
  typedFields,
  type ArgumentWords,
} from "../fields/arguments.ts";
import { pairsFieldOf } from "../fields/json-words.ts";
import { isBool, type MessageType } from "../fields/message.ts";
import { kebabCase } from "../fields/names.ts";
import { hasResume } from "../fields/resume-word.ts";
import type { Reflection } from "../node-access.ts";

export interface StoreMethod {
  /** Name on the command line. */
  readonly name: string;
  /** Name in the service. */
  readonly rpc: string;
  readonly kind: MethodKind;
  readonly summary: string;
  /** The role that it needs; empty if that is the default for its kind. */
  readonly role: string;
  readonly request: MessageType;
  readonly reply: MessageType;
  readonly usage: string;
  readonly arguments: readonly { readonly name: string; readonly help: string }[];
  /** The methods whose names continue this one's, by the rest of their names: `find-old` is `old` of `find`. */
  readonly variants: ReadonlyMap<string, StoreMethod>;
}

export interface MethodsByPermission {
  readonly allowed: readonly StoreMethod[];
  readonly denied: readonly StoreMethod[];
}

const PAIRS_USAGE = "[NAME=VALUE]…";

export async function describeMethods(
  client: LatticeClient,
  store: string,
  options: { reflect: (descriptors: Uint8Array) => Promise<Reflection>; signal: AbortSignal },
): Promise<ReadonlyMap<string, StoreMethod>> {
  const description = await client.dynamic.describe({ store }, { signal: options.signal });
  const service = (await options.reflect(description.descriptors)).service(description.service);
  return methodsOf(
    service,
    description.methods.map((method) => ({ ...method, kind: methodKindOf(method.kind) })),
  );
}

/** Returns the methods of the default store type, without a node. */
export async function defaultMethods(): Promise<ReadonlyMap<string, StoreMethod>> {
  return methodsOfType((await import("@lattice/runtime/offered-types")).shippedStoreTypes[0]!);
}

/** Returns the method of the first shipped store type that has it, without a node. */
export async function shippedMethod(name: string): Promise<StoreMethod | undefined> {
  const types = (await import("@lattice/runtime/offered-types")).shippedStoreTypes;
  return types.map((type) => methodsOfType(type).get(name)).find((method) => method !== undefined);
}

function methodsOfType({
  service,
  methods,
}: (typeof shippedStoreTypes)[number]): ReadonlyMap<string, StoreMethod> {
  const described = Array.from(methods.values(), ({ kind, info }) => ({
    name: info.name,
    kind,
    summary: info.options[SUMMARY_OPTION] as string,
    role: "",
  }));
  return methodsOf(service, described);
}

function methodsOf(
  service: ServiceInfo,
  listed: readonly Pick<StoreMethod, "name" | "kind" | "summary" | "role">[],
): ReadonlyMap<string, StoreMethod> {
  const methods = new Map<string, StoreMethod & { readonly variants: Map<string, StoreMethod> }>();
  for (const { name: rpc, kind, summary, role } of listed) {
    const info = service.methods.find((method) => method.name === rpc || method.localName === rpc);
    if (info === undefined) {
      throw new LatticeError(
        "internal",
        `the node describes ${service.typeName}.${rpc}, but not its messages`,
      );
    }
    const shape: MethodShape = { name: kebabCase(info.name), kind, request: info.I };
    const described = { usage: usageOf(shape), arguments: argumentsOf(shape.request) };
    const isDefault = role === (shape.kind === "command" ? "writer" : "reader");
    methods.set(shape.name, {
      ...shape,
      ...described,
      rpc,
      summary,
      role: isDefault ? "" : role,
      reply: info.O,
      variants: new Map(),
    });
  }
  for (const method of methods.values()) {
    const [, start = "", rest = ""] = /^(.+)-([^-]+)$/.exec(method.name) ?? [];
    if (methods.get(start)?.kind === method.kind) methods.get(start)!.variants.set(rest, method);
  }
  return methods;
}

/** Returns the `rpc` names of the methods that this node's role does not allow. Roles change, so do not cache them. */
export async function deniedMethods(
  client: LatticeClient,
  store: string,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const { methods } = await client.dynamic.describe({ store }, { signal });
  return new Set(methods.filter(({ denied }) => denied).map(({ name }) => name));
}

/** Returns the summary and, if it is unusual, the role that the method needs. */
export function methodSummary({ summary, role }: StoreMethod): string {
  return role === "" ? summary : `${summary} (needs the role ${role})`.trimStart();
}

export function isResumable({ kind, request, reply }: StoreMethod): boolean {
  return kind === "stream" && hasResume(request) && hasResume(reply);
}

/** Returns the encoded request for arguments that name neither a file nor standard input. */
export function encodeRequest(method: StoreMethod, given: ArgumentWords): Uint8Array {
  return method.request.toBinary(
    parseArguments(method.request, given, { isComplete: method.kind === "command" }),
  );
}

type MethodShape = Pick<StoreMethod, "name" | "kind" | "request">;

function usageOf({ name, kind, request }: MethodShape): string {
  const pairs = pairsFieldOf(request);
  const positional = positionalFields(request).map((field) => {
    if (field === pairs) return PAIRS_USAGE;
    const word = kebabCase(field.name).toUpperCase() + (isRepeated(field) ? "…" : "");
    return kind === "command" && !hasPresence(field) ? word : `[${word}]`;
  });
  const isEndless = positionalFields(request).some((field) => isRepeated(field) && takesText(field));
  // A JSON object, a list of texts, or the position that the field replaces would take the word `name=VALUE`.
  const needsFlag = (field: FieldInfo): boolean =>
    pairs !== undefined || (kind === "command" && (isEndless || hasPresence(field)));
  const named = namedFields(request).map((field) => {
    if (field === pairs) return PAIRS_USAGE;
    const word = kebabCase(field.name);
    if (isBool(field) && !isRepeated(field)) return `[--${word}]`;
    const value = field.kind === "map" ? "KEY=VALUE" : word.toUpperCase();
    return `[${needsFlag(field) ? `--${word} ` : `${word}=`}${value}]${isRepeated(field) || field.kind === "map" ? "…" : ""}`;
  });
  return [name, ...positional, ...named].join(" ");
}

function argumentsOf(request: MessageType): StoreMethod["arguments"] {
  return typedFields(request).map((field) => ({ name: kebabCase(field.name), help: helpOf(field) }));
}
