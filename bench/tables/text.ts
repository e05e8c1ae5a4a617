/** A newcomer gets a rich text from a checkpoint, after each of its edits was a write. */
import { readFileSync } from "node:fs";
import * as Y from "yjs";
import { joinInNode, withTeam } from "./lattice.ts";
import { makeTickets } from "./tickets.ts";

type Edit = readonly [position: number, deletedCount: number, inserted?: string];

export const EDIT_COUNT = 20_000;

/** Without the file of a trace, it types the notes of tickets at changing places, and corrects every ninth letter. */
function editsOf(trace: string | undefined): Edit[] {
  if (trace !== undefined) {
    const { txns } = JSON.parse(readFileSync(trace, "utf8")) as { txns: { patches: Edit[] }[] };
    return txns.flatMap(({ patches }) => patches).slice(0, EDIT_COUNT);
  }
  const edits: Edit[] = [];
  let length = 0;
  for (const { note, amount } of makeTickets(EDIT_COUNT / 50)) {
    const start = Math.floor((amount / 5_000) * length);
    for (let at = 0; at < note.length; at++) {
      if (edits.length % 11 === 0) edits.push([start + at, 0, "x"], [start + at, 1]);
      edits.push([start + at, 0, note[at]!]);
    }
    length += note.length;
  }
  return edits.slice(0, EDIT_COUNT);
}

/** Returns the bytes beyond those of joining an empty team, and those of the same text in Yjs. */
export async function textBytes(
  directory: string,
  trace: string | undefined,
): Promise<[lattice: number, yjs: number]> {
  const download = (name: string, edits: readonly Edit[]): Promise<[number, number]> =>
    withTeam(
      `${directory}/${name}`,
      async ({ tables: { pages } }) => {
        const editor = await (await pages.get(await pages.insert({ id: "text" })))!.body.open();
        const text = editor.doc.getText("text");
        for (const [position, deletedCount, inserted = ""] of edits) {
          editor.doc.transact(() => {
            text.delete(position, deletedCount);
            text.insert(position, inserted);
          });
          await editor.provider.flush();
        }
        const typed = { text: text.toJSON(), bytes: Y.encodeStateAsUpdate(editor.doc).length };
        await editor.close();
        return typed;
      },
      async ({ text, bytes }, invite) => {
        const { newcomer, downloadBytes } = await joinInNode(`${directory}/${name}`, invite);
        if (newcomer.text !== text) throw new Error("the newcomer has another text");
        return [downloadBytes, bytes];
      },
    );
  const [[empty], [full, yjs]] = [await download("empty", []), await download("full", editsOf(trace))];
  return [full - empty, yjs];
}
