/** Yjs updates in their decoded form. Yjs trusts its input, so these functions check it first. */
import { assertStackFor, isStackOverflow } from "@lattice/store/internal/stack";
import { writeVarUint } from "lib0/encoding";
import * as Y from "yjs";
import { CLOCK_MAX, DEPTH_MAX } from "./limits.ts";

export type Struct = Y.Item | Y.GC;
export type DeleteSet = ReturnType<typeof Y.createDeleteSet>;

export interface Update {
  /** Those of one client are together, in order and without holes. */
  readonly structs: readonly Struct[];
  readonly ds: DeleteSet;
}

/** Returns undefined for bytes that no Yjs document would write. */
export function decodeUpdate(bytes: Uint8Array): Update | undefined {
  try {
    const { structs, ds } = Y.decodeUpdate(bytes);
    const ranges = [...ds.clients.values()].flat();
    const isSound = isInOrder(structs) && structs.every(isSoundStruct) && ranges.every(({ len }) => len > 0);
    return isSound ? { structs, ds } : undefined;
  } catch (error) {
    assertIsVerdict(error);
    return undefined;
  }
}

/**
 * An overflow shows that an update is too deep only if the stack has room for all that are allowed. Otherwise this throws.
 * A level of Yjs takes less than half the stack of one in a schema library.
 */
export function assertIsVerdict(error: unknown): void {
  if (isStackOverflow(error)) assertStackFor(DEPTH_MAX / 2);
}

/** Whether the document has everything that the update builds on. */
export function fits({ structs, ds }: Update, doc: Y.Doc): boolean {
  const ends = new Map<number, number>();
  const endOf = (client: number): number => ends.get(client) ?? Y.getState(doc.store, client);
  for (const { id, length } of structs) {
    if (id.clock > endOf(id.client)) return false;
    ends.set(id.client, Math.max(endOf(id.client), id.clock + length));
  }
  return (
    structs.every((struct) => referencesOf(struct).every(({ client, clock }) => clock < endOf(client))) &&
    [...ds.clients].every(([client, ranges]) =>
      ranges.every(({ clock, len }) => clock + len <= endOf(client)),
    )
  );
}

/** Keeps only the positions of what the update inserts. It then shows nothing, and has no deletions of its own. */
export function asTombstones({ structs }: Update): Update {
  for (const struct of structs)
    if (struct instanceof Y.Item) struct.content = new Y.ContentDeleted(struct.length);
  return { structs, ds: Y.createDeleteSet() };
}

/** `from` gives clients a first clock, which may lie inside their first struct. */
export function encodeUpdate({ structs, ds }: Update, from?: ReadonlyMap<number, number>): Uint8Array {
  const encoder = new Y.UpdateEncoderV1();
  const write = (...numbers: number[]): void =>
    numbers.forEach((each) => writeVarUint(encoder.restEncoder, each));
  const runs = Map.groupBy(structs, ({ id }) => id.client);
  write(runs.size);
  for (const [client, run] of runs) {
    const clock = from?.get(client) ?? run[0]!.id.clock;
    write(run.length, client, clock);
    for (const struct of run) struct.write(encoder, Math.max(0, clock - struct.id.clock));
  }
  write(ds.clients.size);
  for (const [client, ranges] of ds.clients) {
    write(client, ranges.length);
    for (const { clock, len } of ranges) write(clock, len);
  }
  return encoder.toUint8Array();
}

function isInOrder(structs: readonly Y.AbstractStruct[]): boolean {
  const clients = new Set<number>();
  return structs.every(({ id }, at) => {
    const before = structs[at - 1];
    if (before?.id.client === id.client) return id.clock === before.id.clock + before.length;
    return !clients.has(id.client) && Boolean(clients.add(id.client));
  });
}

function isSoundStruct(struct: Y.AbstractStruct): boolean {
  const { id, length } = struct;
  if (!Number.isSafeInteger(id.client) || !(length > 0 && id.clock + length <= CLOCK_MAX)) return false;
  if (!(struct instanceof Y.Item)) return struct instanceof Y.GC;
  const isAfter = ({ client, clock }: Y.ID): boolean => client !== id.client || clock < id.clock;
  return referencesOf(struct).every(isAfter) && isShallow(valueOf(struct.content), DEPTH_MAX);
}

function referencesOf(struct: Struct): Y.ID[] {
  if (!(struct instanceof Y.Item)) return [];
  return [struct.origin, struct.rightOrigin, struct.parent].filter((each) => each instanceof Y.ID);
}

function valueOf(content: Y.Item["content"]): unknown {
  if (content instanceof Y.ContentAny || content instanceof Y.ContentJSON) return content.arr;
  if (content instanceof Y.ContentEmbed) return content.embed;
  if (content instanceof Y.ContentDoc) return content.opts;
  return content instanceof Y.ContentFormat ? content.value : undefined;
}

function isShallow(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return true;
  return depth > 0 && Object.values(value).every((each) => isShallow(each, depth - 1));
}
