/** Programs that start, stop and share a folder. */
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openRuntime } from "@lattice/runtime";
import { defineApp, table, type Team } from "../../src/index.ts";

const app = defineApp({ tables: { tasks: table({ title: z.string() }) }, window: "30d" });

function titlesHeardBy(team: Pick<Team, "onNotice" | "close">): string[] {
  const titles: string[] = [];
  team.onNotice(({ title }) => titles.push(title));
  onTestFinished(team.close);
  return titles;
}

/** Ann runs. The bot has joined, and has ended. */
async function annAndBot() {
  const ann = await app.create("flat", { folder: temporaryDirectory() });
  onTestFinished(ann.close);
  const folder = temporaryDirectory();
  const bot = await app.join(await ann.invite(), { folder, name: "bot" });
  await bot.confirmed();
  await ann.notify(["bot"], { title: "on disk at an earlier run" });
  await ann.confirmed();
  await bot.close();
  return { ann, folder };
}

describe("a program", () => {
  it("hears what its first sync brings, however late it listens, and nothing from an earlier run", async () => {
    const { ann, folder } = await annAndBot();
    for (const isLate of [false, true]) {
      const title = isLate ? "second" : "first";
      await ann.notify(["bot"], { title });
      const bot = (await app.resume({ folder }))!;
      if (isLate) await ann.confirmed();
      const heard = titlesHeardBy(bot);
      await until(() => expect(heard).toEqual([title]));
      await bot.close();
    }
  });

  it("hears each notice once as a guest, also when it takes the node over", async () => {
    const { ann, folder } = await annAndBot();
    await using owner = await openRuntime({ dataDirectory: folder });
    await ann.notify(["bot"], { title: "before the guest" });
    await ann.confirmed();

    const guest = (await app.resume({ folder }))!;
    const heard = titlesHeardBy(guest);
    const answers = titlesHeardBy(ann);
    await guest.notify([await ann.me.ready()], { title: "from the guest" });
    await ann.notify(["bot"], { title: "through the owner" });
    await until(() => expect([heard, answers]).toEqual([["through the owner"], ["from the guest"]]));

    await owner.close();
    await ann.notify(["bot"], { title: "after the owner" });
    await until(() => expect(heard).toEqual(["through the owner", "after the owner"]));
  });
});
