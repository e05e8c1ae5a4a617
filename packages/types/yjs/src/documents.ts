/** The store type `lattice:yjs`. */
import { compareBytes, defineStore, LatticeError, type StateReader, type StoreType } from "@lattice/store";
import { apply, applyCut } from "./apply.ts";
import { setAwareness } from "./audience.ts";
import { forgetDeletedText } from "./forget.ts";
import { DocumentsClient } from "./gen/lattice/yjs/v1/yjs.client.ts";
import { DocumentOp, type ListReply, type ListRequest } from "./gen/lattice/yjs/v1/yjs.ts";
import { PAGE_COUNT } from "./limits.ts";
import { openDocument } from "./open-document.ts";
import { recreateDocument } from "./recreate.ts";
import { CUTS, hasDocument, keyAfter, namesFrom, updateIds, UPDATES } from "./rows.ts";
import { insertion, textOf } from "./text.ts";
import { watch } from "./watch.ts";
import { compact, push } from "./write.ts";

export const documents: StoreType<DocumentsClient> = defineStore({
  type: "lattice:yjs",
  schema: 1,
  service: DocumentsClient,
  payload: DocumentOp,
  tables: [UPDATES, CUTS],
  tracksSeen: true,
  asksSeen: ({ snapshot }) => snapshot !== undefined,
  idsInState: updateIds,
  beforeErasure: forgetDeletedText,
  apply,
  applyCut,
  recreate,
  describe: ({ name, snapshot }) => [
    { action: snapshot === undefined ? "edited" : "compacted", subject: name },
  ],
  commands: {
    async append(context, { name, text, field }) {
      await push(context, name, insertion(openDocument(context, name).parsed, { field, text }));
      return {};
    },
    async insert(context, { name, position, text, field }) {
      await push(context, name, insertion(openDocument(context, name).parsed, { field, text, position }));
      return {};
    },
    async compact(context, { name }) {
      if (!hasDocument(context.read, name))
        throw new LatticeError("not-found", `there is no document "${name}": see list`);
      await compact(context, name);
      return {};
    },
    async push(context, { name, update }) {
      await push(context, name, update);
      return {};
    },
  },
  queries: {
    list: ({ read }, request) => list(read, request),
    text: (context, { name, field }) =>
      hasDocument(context.read, name) ? { text: textOf(openDocument(context, name).parsed, field) } : {},
    setAwareness({ presence }, request) {
      setAwareness(presence, request);
      return {};
    },
  },
  streams: { watch },
});

function list(read: StateReader, { prefix, cursor }: ListRequest): Partial<ListReply> {
  const start = new TextEncoder().encode(prefix);
  const names: string[] = [];
  for (const name of namesFrom(read, compareBytes(cursor, start) > 0 ? cursor : start)) {
    if (!name.startsWith(prefix)) break;
    if (names.length === PAGE_COUNT) return { names, next: keyAfter(names.at(-1)!) };
    names.push(name);
  }
  return { names };
}

function* recreate(read: StateReader, warn: (text: string) => void): Iterable<DocumentOp> {
  for (const name of namesFrom(read, new Uint8Array())) yield* recreateDocument(read, name, warn);
}
