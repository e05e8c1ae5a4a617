/** A newcomer gets a rich text from a checkpoint, after each of its edits was a write. */
import { readFileSync } from "node:fs";
import * as Y from "yjs";
import { readNetworkBytes } from "../../mesh/network-bytes.ts";
import { desk } from "../desk.ts";
import { deviceIn, writeCheckpoint } from "../member.ts";
import { counted, printSize } from "../print.ts";
import type { Stage } from "../stage.ts";
import { makeTickets } from "../tickets.ts";

type Edit = readonly [position: number, deletedCount: number, inserted?: string];

/** Prints the bytes beyond those of joining a team with an empty text. */
export async function text(stage: Stage): Promise<void> {
  const edits = editsOf(stage.options.trace, stage.scaled(20_000));
  const empty = await download(stage, []);
  const full = await download(stage, edits);
  printSize(`download a text after ${counted(edits.length)} edits`, full.bytes - empty.bytes, {
    peer: ["Yjs", full.yjsBytes],
    goal: "2 ×",
  });
}

/** Without the file of a trace, it types the notes of tickets at changing places, and corrects every ninth letter. */
function editsOf(trace: string | undefined, count: number): Edit[] {
  if (trace !== undefined) {
    const { txns } = JSON.parse(readFileSync(trace, "utf8")) as { txns: { patches: Edit[] }[] };
    return txns.flatMap(({ patches }) => patches).slice(0, count);
  }
  const edits: Edit[] = [];
  let length = 0;
  for (const { note, amount } of makeTickets(count / 50)) {
    const start = Math.floor((amount / 5_000) * length);
    for (let at = 0; at < note.length; at++) {
      if (edits.length % 11 === 0) edits.push([start + at, 0, "x"], [start + at, 1]);
      edits.push([start + at, 0, note[at]!]);
    }
    length += note.length;
  }
  return edits.slice(0, count);
}

async function download(stage: Stage, edits: readonly Edit[]): Promise<{ bytes: number; yjsBytes: number }> {
  const team = await desk.create({
    name: "desk",
    token: await stage.token(),
    device: deviceIn(stage.newFolder()),
  });
  const { pages } = team.tables;
  const editor = await (await pages.get(await pages.insert({ id: "text" })))!.body.open();
  const body = editor.doc.getText("text");
  // Sending the edits one by one would take longer, and give the same snapshot.
  await stage.offline(async () => {
    for (const [position, deletedCount, inserted = ""] of edits) {
      editor.doc.transact(() => {
        body.delete(position, deletedCount);
        body.insert(position, inserted);
      });
      await editor.provider.flush();
    }
  });
  const typed = body.toJSON();
  const yjsBytes = Y.encodeStateAsUpdate(editor.doc).length;
  await editor.close();
  await team.confirmed();
  const invite = await team.invite();
  await writeCheckpoint(team);
  await team.close();
  const before = readNetworkBytes();
  if ((await joinAndRead(stage, invite)) !== typed) throw new Error("the newcomer has another text");
  return { bytes: readNetworkBytes() - before, yjsBytes };
}

async function joinAndRead(stage: Stage, invite: string): Promise<string> {
  const team = await desk.join(invite, { device: deviceIn(stage.newFolder()) });
  const editor = await (await team.tables.pages.get("text"))!.body.open();
  const found = editor.doc.getText("text").toJSON();
  await editor.close();
  await team.close();
  return found;
}
