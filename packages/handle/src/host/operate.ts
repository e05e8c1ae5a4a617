/** The edge between a handle and the table of operations. It turns plain JSON into a request, and the reply back. */
import { OPERATIONS, runOperation } from "@lattice/api/internal";
import type { OperationName, RequestOf } from "@lattice/api/internal/signatures";
import {
  fromHex,
  idText,
  kindOf,
  LatticeError,
  say,
  toHex,
  unknownName,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { isForBrowsers } from "@lattice/net";
import type { PlainReply, PlainRequest } from "../operations.ts";
import { problemIn } from "../problem-of.ts";
import { openedStore } from "./find-store.ts";
import type { Host } from "./host.ts";
import { assertMember } from "./members.ts";
import { explainEnd } from "./users/explain-end.ts";

/** Leaving twice does no harm, and a removal is checked when its target is known. */
const OPEN_TO_OUTSIDERS = new Set<OperationName>(["leave", "revoke", "revokeDevice", "removeKeeper"]);

/** An operation of the whole node ignores `store`. `isForPage` says that an invite is for a page. */
export type Operate = <Name extends OperationName>(
  name: Name,
  request: PlainRequest<Name> & { readonly store?: string | undefined; readonly isForPage?: boolean },
  signal?: AbortSignal,
) => Promise<PlainReply<Name>>;

export function operateOn(host: Host): Operate {
  const { node, isForPages = isForBrowsers } = host;
  return async (name, { store, isForPage, ...given }, signal = new AbortController().signal) => {
    if (!Object.hasOwn(OPERATIONS, name))
      throw new LatticeError("unimplemented", `there is no operation "${name}": check the name`);
    const { kind, defaults } = OPERATIONS[name];
    const request = requestOf(name, "store" in defaults ? { ...given, store } : given);
    await node.whenAllReopened();
    const opened = "store" in defaults ? openedStore(host, store ?? "") : undefined;
    if (opened !== undefined && kind !== "read" && !OPEN_TO_OUTSIDERS.has(name)) assertMember(node, opened);
    const assertMayRemove = (target: PubKey): void => {
      if (opened && !node.departures.mayContest(node.rootOf(opened), target)) assertMember(node, opened);
    };
    const pageCanDial = isForPage ? isForPages : undefined;
    const caller = {
      ...host,
      signal,
      needsAdmitter: true,
      mayShareNames: true,
      pageCanDial,
      assertMayRemove,
    };
    try {
      return plain(await runOperation(node, { name, request }, caller), "") as never;
    } catch (error) {
      throw opened === undefined ? error : explainEnd(node, opened, error);
    }
  };
}

/** An unknown field is refused, because it is most likely mistyped. */
function requestOf<Name extends OperationName>(name: Name, given: object): RequestOf<Name> {
  const { defaults, optional } = OPERATIONS[name];
  const examples = new Map<string, unknown>(Object.entries({ ...defaults, ...optional }));
  const fields = Object.entries(given).flatMap(([field, value]: [string, unknown]) => {
    if (value === undefined) return [];
    if (!examples.has(field)) {
      const known = [...examples.keys()].filter((each) => each !== "store");
      throw new LatticeError("invalid-argument", `${name} has no field ${unknownName(field, known)}`);
    }
    const [wanted, read] = readLike(examples.get(field), value);
    if (read !== undefined) return [[field, read]];
    throw new LatticeError(
      "invalid-argument",
      `${name}: ${field} must be ${wanted}, not ${typeof value === "number" ? value : kindOf(value)}`,
    );
  });
  return { ...defaults, ...(Object.fromEntries(fields) as object) };
}

/** Returns the name of the example's kind, and the value as that kind if it can be one. */
function readLike(example: unknown, value: unknown): [string, unknown] {
  const whole = Number.isSafeInteger(value) && Number(value) >= 0 ? Number(value) : undefined;
  if (typeof example === "number") return ["a whole number", whole];
  if (typeof example === "bigint") return ["a whole number", whole === undefined ? whole : BigInt(whole)];
  if (example instanceof Uint8Array) return ["hex", typeof value === "string" ? fromHex(value) : undefined];
  if (!Array.isArray(example)) return [kindOf(example), typeof value === typeof example ? value : undefined];
  return [
    "strings",
    Array.isArray(value) && value.every((each) => typeof each === "string") ? value : undefined,
  ];
}

function plain(value: unknown, field: string): unknown {
  if (Array.isArray(value)) return value.map((each) => plain(each, field));
  if (field === "warnings" || field === "failures") return problemIn(value as Reason);
  if (typeof value !== "object" || value === null) return typeof value === "bigint" ? Number(value) : value;
  if (value instanceof Uint8Array)
    return /^id$|Id$/.test(field) && value.length > 0 ? idText(value) : toHex(value);
  if ("advice" in value) return say(value as Reason);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each, name)]));
}
