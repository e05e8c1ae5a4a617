/** An app with circles on devices with real folders, and the search for a text that only a circle may read. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { folderDevice } from "@lattice/runtime";
import { strFromU8, unzipSync } from "fflate";
import { onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, table, type Team } from "../../src/index.ts";

export const SEALED = "zz sealed text";
/** The whole team may read this one. Finding it shows that a search works. */
export const PUBLIC = "zz public text";

const schema = {
  tables: { events: table({ title: z.string() }) },
  circleTables: {
    notes: table({ text: z.string() }, { write: "writers" }),
    messages: table({ text: z.string() }, { write: "author" }),
  },
};
export const app = defineApp({ ...schema, window: "30d", account: {} });
export type Club = Team<typeof schema>;

/** The device reaches the others only through a keeper. It runs until its teams are closed. */
export function appIn(folder: string) {
  return app.on({ device: folderDevice(folder, { listen: [] }) });
}

export async function closedAfterTest<Open extends Pick<Club, "close">>(
  opening: Promise<Open | undefined>,
): Promise<Open> {
  const team = (await opening)!;
  onTestFinished(() => team.close());
  return team;
}

export async function textsIn(rows: { list(): Promise<readonly { text: string }[]> }): Promise<string[]> {
  return (await rows.list()).map(({ text }) => text).sort();
}

/** The text of each file of an account's export, by its path. */
export function unzipped(zip: ArrayBuffer | readonly number[]): Record<string, string> {
  const files = Object.entries(unzipSync(new Uint8Array(zip)));
  return Object.fromEntries(files.map(([path, bytes]) => [path, strFromU8(bytes)]));
}

/** The files below a folder that have the text as it is, in hex or in UTF-16, by their relative paths. */
export function filesWith(text: string, folder: string): string[] {
  const forms = [text, Buffer.from(text).toString("hex"), Buffer.from(text, "utf16le")];
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => forms.some((form) => readFileSync(path).includes(form)))
    .map((path) => path.slice(folder.length + 1));
}
