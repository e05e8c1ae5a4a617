import { MemoryReplica } from "@lattice/testkit";
import * as Y from "yjs";
import { documents, type DocumentsClient } from "../src/index.ts";

export type Replica = MemoryReplica<DocumentsClient>;

export const name = "notes";

export function replicaOf(author: string, ...sources: Replica[]): Replica {
  const replica = new MemoryReplica(documents, { author });
  for (const source of sources) replica.pull(source);
  return replica;
}

/** Also checks that a new parse gives the same text. */
export async function textOn(replica: Replica): Promise<string | undefined> {
  const { text } = await replica.methods.text({ name });
  const parsed = await replica.reopen().methods.text({ name });
  if (parsed.text !== text) throw new Error(`the cache has "${text}", but the rows have "${parsed.text}"`);
  return text;
}

export async function docOn(replica: Replica): Promise<Y.Doc> {
  const doc = new Y.Doc();
  const pieces: Uint8Array[] = [];
  for await (const { update, more } of replica.methods.watch({ name })) {
    pieces.push(update);
    if (!more) break;
  }
  Y.applyUpdate(doc, Buffer.concat(pieces));
  return doc;
}

export function updateOf(doc: Y.Doc, change: (text: Y.Text) => void): Uint8Array {
  const updates: Uint8Array[] = [];
  const note = (update: Uint8Array): void => void updates.push(update);
  doc.on("update", note);
  change(doc.getText("text"));
  doc.off("update", note);
  return Y.mergeUpdates(updates);
}

export async function edit(replica: Replica, change: (text: Y.Text) => void): Promise<void> {
  await replica.methods.push({ name, update: updateOf(await docOn(replica), change) });
}

export function rowCount(replica: Replica): number {
  return replica.state.reader.table("updates").count();
}

/** For tests outside this package, which cannot import `yjs`. */
export function newDoc(): Y.Doc {
  return new Y.Doc();
}
