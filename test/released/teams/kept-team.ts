/** An encrypted team with a keeper, a file and tables with a window, on the nodes of either build. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import {
  IN_PROCESS,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";

export type Build = "previous" | "today";

/** Too large for a value, so it becomes a file. */
const PHOTO = "pixel ".repeat(100_000);

export const teamAt = (node: Daemon): SharedStore => new SharedStore(node, "team");
export const tablesAt = (node: Daemon): SharedStore => new SharedStore(node, "tables");

export function nodeOf(build: Build): Promise<Daemon> {
  return startNode(build === "today" ? IN_PROCESS : { isPrevious: true });
}

/** One row is only in a checkpoint, and the other in the log after it. Returns the file with the recovery phrase. */
export async function found(node: Daemon, keeperToken: string): Promise<string> {
  const phrase = join(temporaryDirectory(), "words.txt");
  await node.answer("account", "save", "--save-phrase", phrase);
  await node.answer("account", "rename", "ann");
  await node.answer("store", "create", "team", "--root", "--encrypt");
  await teamAt(node).answer(`keeper add ${keeperToken}`);
  await node.answer("account", "save");
  await teamAt(node).answer("store create tables --type rows --window 1h");
  await tablesAt(node).answer("insert issues --new id=a1 title=first rank=4");
  await tablesAt(node).answer("store erase --yes");
  await tablesAt(node).answer("insert issues id=a2 title=second rank=7");
  await putPhoto(node, "photo");
  return phrase;
}

export async function expectWhole(node: Daemon): Promise<void> {
  await tablesAt(node).shows("list issues", /a1 +4 +first [^]*a2 +7 +second /);
  await tablesAt(node).shows("store status", /checkpoint\s+\w{8}, .*covers [1-9]/);
  await expectPhoto(node, "photo");
}

export async function putPhoto(node: Daemon, key: string): Promise<void> {
  const path = join(temporaryDirectory(), key);
  writeFileSync(path, key + PHOTO);
  await teamAt(node).answer(`put ${key} @${path} --wait keeper`);
}

export async function expectPhoto(node: Daemon, key: string): Promise<void> {
  const path = join(temporaryDirectory(), key);
  await until(() => teamAt(node).answer(`get ${key} --output ${path}`));
  expect(readFileSync(path, "utf8") === key + PHOTO).toBe(true);
}
