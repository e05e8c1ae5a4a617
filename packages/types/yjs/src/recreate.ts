import type { StateReader } from "@lattice/store";
import type { DocumentOp } from "./gen/lattice/yjs/v1/yjs.ts";
import { readDocument } from "./open-document.ts";
import { opsOf } from "./parts.ts";

/** The updates contain deleted text, but a snapshot does not. */
export function* recreateDocument(
  read: StateReader,
  name: string,
  warn: (text: string) => void,
): Iterable<DocumentOp> {
  const { parsed } = readDocument(read, name);
  const update = parsed.snapshot();
  if (update !== undefined) yield* opsOf({ name, update, snapshot: { cutCount: 0, keptGroups: [] } });
  else {
    warn(`Yjs cannot read a snapshot of "${name}", so the copy has its history, with deleted text`);
    for (const each of parsed.accepted) yield* opsOf({ name, update: each });
  }
}
