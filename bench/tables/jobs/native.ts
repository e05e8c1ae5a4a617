/** The programs of the bindings' tests join a team of short rows, before and after its checkpoint. Times cover the whole process. */
import { strictEqual } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { defineApp, table } from "@lattice/app";
import * as v from "valibot";
import { NativeMember } from "../../../test/harness/natives/native-member.ts";
import { compileKotlin, compileSwift, unpack } from "../../../test/harness/natives/toolchains.ts";
import { deviceIn, writeCheckpoint } from "../member.ts";
import { counted, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";

const LANGUAGES = {
  Swift: { compiler: "with-swift", compile: compileSwift, goal: "7,700 ms" },
  Kotlin: { compiler: "kotlinc", compile: compileKotlin, goal: "4,300 ms" },
};
const BATCH_COUNT = 100;

const todos = defineApp({
  tables: { todos: table({ title: v.string(), done: v.boolean(), rank: v.number() }) },
});

export async function native(stage: Stage, language: keyof typeof LANGUAGES): Promise<void> {
  const { compiler, compile, goal } = LANGUAGES[language];
  if (spawnSync("which", [compiler]).status !== 0)
    return console.log(`skipped: ${compiler} is not on the PATH; ".ci/run soak" installs it`);
  const folder = stage.newFolder();
  mkdirSync(folder);
  await unpack(folder);
  const { Member } = await compile(folder);
  const token = await stage.token();
  const newPhone = (): NativeMember => new NativeMember(stage.newFolder(), (own) => [...Member, own, token]);

  const count = stage.scaled(10_000 / BATCH_COUNT) * BATCH_COUNT;
  const team = await todos.create({ name: "todos", token, device: deviceIn(stage.newFolder()) });
  await using stack = new AsyncDisposableStack();
  stack.defer(team.close);
  const join = [["join", await team.invite({ uses: 2 }), "phone"], ["synced"]];
  for (let from = 0; from < count; from += BATCH_COUNT)
    await team.transaction(() => {
      for (let rank = from; rank < from + BATCH_COUNT; rank++)
        void team.tables.todos.insert({ title: `task ${rank} of the large team`, done: false, rank });
    });
  await team.confirmed();
  const replayMs = await untilShownMs(newPhone(), join);
  printTime(`${language} joins ${counted(count)} rows in writes of ${BATCH_COUNT}`, replayMs);

  await writeCheckpoint(team);
  await team.close();
  const phone = newPhone();
  printTime(`${language} joins their snapshot`, await untilShownMs(phone, join), {
    peer: ["the writes", replayMs],
    goal,
  });
  // Foundation on Linux keeps a core busy while a WebSocket is open.
  await stage.offline(async () =>
    printTime("  start again and show 50 rows", await untilShownMs(phone, [["open"]])),
  );
}

async function untilShownMs(phone: NativeMember, commands: readonly string[][]): Promise<number> {
  try {
    for (const words of commands) await phone.run(...words);
    strictEqual(await phone.run("show"), "50");
    return phone.processorSeconds * 1000;
  } finally {
    await phone.kill();
  }
}
