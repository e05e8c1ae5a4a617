/** Parses documents when they are first used, and keeps them up to date. */
import { isStackOverflow } from "@lattice/store/internal/stack";
import { compareBytes, type Cache, type QueryContext, type StateReader } from "@lattice/store";
import type { DocumentOp } from "./gen/lattice/yjs/v1/yjs.ts";
import { OPEN_DOCUMENTS_MAX } from "./limits.ts";
import { ParsedDocument } from "./parsed-document.ts";
import { joinParts } from "./parts.ts";
import { checkName, CUTS, rowsOf, UPDATES } from "./rows.ts";

export interface OpenDocument {
  readonly parsed: ParsedDocument;
  readonly cutCount: number;
  readonly openGroups: Uint8Array[];
}

interface OpenDocuments {
  /** The one that was used last comes last. */
  readonly byName: Map<string, OpenDocument>;
  cutCount: number;
}

const openDocuments: Cache<DocumentOp, OpenDocuments> = {
  build: (read) => ({ byName: new Map(), cutCount: read.table(CUTS).count() }),
  update({ byName }, { author, payload: { name, update, part, snapshot } }) {
    if (part !== undefined || snapshot !== undefined) byName.delete(name);
    try {
      byName
        .get(name)
        ?.parsed.add({ author, update: new Uint8Array(update), isSnapshot: false, isCut: false });
    } catch (error) {
      if (!isStackOverflow(error)) throw error;
      // The document has half of the update. The next read parses it again, and reports the error if it recurs.
      byName.delete(name);
    }
  },
};

export function openDocument({ cached, read }: QueryContext<DocumentOp>, name: string): OpenDocument {
  checkName(name);
  const kept = cached(openDocuments);
  const { byName } = kept;
  // A cache is not told of writes that arrive already cut.
  const cutCount = read.table(CUTS).count();
  if (cutCount !== kept.cutCount) byName.clear();
  kept.cutCount = cutCount;
  const document = byName.get(name) ?? readDocument(read, name);
  byName.delete(name);
  byName.set(name, document);
  if (byName.size > OPEN_DOCUMENTS_MAX) byName.delete(byName.keys().next().value!);
  return document;
}

export function readDocument(read: StateReader, name: string): OpenDocument {
  const cuts = rowsOf(read.table(CUTS), name).map((row) => ({ ...row, isCut: true }));
  const live = rowsOf(read.table(UPDATES), name).map((row) => ({ ...row, isCut: false }));
  const { updates, openGroups } = joinParts([...live, ...cuts].sort((a, b) => compareBytes(a.id, b.id)));
  return { parsed: new ParsedDocument(updates), cutCount: cuts.length, openGroups };
}
