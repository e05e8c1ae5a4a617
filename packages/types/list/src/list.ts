/** `lattice:list`: ordered lists whose items can be changed, moved and removed concurrently. */
import { defineStore, LatticeError, type StateReader, type StreamContext } from "@lattice/store";
import { append, checkedName, insert, move, remove, set } from "./commands.ts";
import { ListsClient } from "./gen/lattice/list/v1/list.client.ts";
import {
  ListOp,
  WatchEvent_Kind,
  type Item,
  type ListReply,
  type WatchEvent,
} from "./gen/lattice/list/v1/list.ts";
import { getItem, idsOf, insertionIds, listedItem, namesOf, TABLES } from "./items.ts";
import { PAGE_BYTES, PAGE_COUNT } from "./limits.ts";
import { applyListOp, problemOfName, replaceIds, type Touched } from "./list-op.ts";
import { positionIn } from "./sort-keys.ts";

export const list = defineStore({
  type: "lattice:list",
  schema: 1,
  service: ListsClient,
  payload: ListOp,
  tables: TABLES,
  tracksSeen: true,
  asksSeen: ({ change }) => change.oneofKind !== "insert",
  idsInState: insertionIds,
  apply: applyListOp,
  replaceIds,
  recreate,
  commands: { append, insert, set, move, remove },
  queries: {
    list: ({ read }, { name, cursor }) => pageOf(read, checkedName(name), cursor),
    names({ read }, { cursor }) {
      const after =
        cursor.length === 0 ? undefined : new TextDecoder("utf-8", { ignoreBOM: true }).decode(cursor);
      if (after !== undefined && problemOfName(after) !== undefined)
        throw new LatticeError("invalid-argument", "the cursor must be the field next of a page");
      const names: string[] = [];
      for (const name of namesOf(read, after)) if (names.push(name) === PAGE_COUNT) break;
      return { names, next: new TextEncoder().encode(names[PAGE_COUNT - 1] ?? "") };
    },
  },
  streams: {
    async *watch(context, { name }, signal) {
      const left = new AbortController();
      try {
        yield* watch(context, checkedName(name), AbortSignal.any([signal, left.signal]));
      } finally {
        left.abort();
      }
    },
  },
});

function* recreate(read: StateReader): Iterable<ListOp> {
  for (const name of namesOf(read)) {
    let left: Uint8Array | undefined;
    for (const id of idsOf(read, name)) {
      const position = positionIn({ left, right: undefined, near: "left" }, new Uint8Array(0));
      yield {
        change: { oneofKind: "insert", insert: { name, position, values: [listedItem(read, id).value] } },
      };
      left = position;
    }
  }
}

function pageOf(read: StateReader, name: string, after: Uint8Array): ListReply {
  const items: Item[] = [];
  let bytes = 0;
  for (const id of idsOf(read, name, { after })) {
    const { value, place } = listedItem(read, id);
    bytes += value.length;
    if (items.push({ id, value }) === PAGE_COUNT || bytes >= PAGE_BYTES) return { items, next: place };
  }
  return { items, next: new Uint8Array(0) };
}

async function* watch(
  { read, changes }: StreamContext<ListOp, Touched>,
  name: string,
  signal: AbortSignal,
): AsyncIterable<Partial<WatchEvent>> {
  const eventOf = (id: Uint8Array): Partial<WatchEvent> => {
    const item = getItem(read, id);
    return item === undefined
      ? { kind: WatchEvent_Kind.REMOVED, id }
      : { kind: WatchEvent_Kind.PUT, id, value: item.value, place: item.place };
  };
  const whole = (): Partial<WatchEvent>[] => [
    ...Array.from(idsOf(read, name), eventOf),
    { kind: WatchEvent_Kind.READY },
  ];
  const later = changes(signal);
  yield* whole();
  for await (const change of later) {
    if (change.kind === "gap") yield* [{ kind: WatchEvent_Kind.GAP }, ...whole()];
    else yield* change.events.filter((event) => event.name === name).map(({ id }) => eventOf(id));
  }
}
