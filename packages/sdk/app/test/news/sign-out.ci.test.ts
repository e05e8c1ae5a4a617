/** These devices have folders, because a sign-out replaces the whole node. */
import { join } from "node:path";
import { folderDevice } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, it, onTestFinished, vi } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp } from "../../src/index.ts";
import { hashedName } from "../../src/news/mark-rows.ts";
import { PageMarks } from "../../src/news/page-marks.ts";
import { watched } from "../tracker.ts";
import { deliver, tables, unreadIds, write } from "./chat-scene.ts";
import { fakePage } from "./fake-page.ts";

async function scene() {
  const folder = temporaryDirectory();
  const dataDirectory = join(folder, "keeper");
  const listen = [{ host: "127.0.0.1", port: 0 }];
  const keeper = await openKeeper({ dataDirectory, listen, browsers: false });
  onTestFinished(() => keeper.close());
  const appOn = (name: string) => {
    const device = folderDevice(join(folder, name), { listen: [] });
    onTestFinished(() => device.signOut({ force: true }));
    return defineApp({ tables, account: { keeper: keeper.addresses[0] } }).on({ device });
  };
  const token = keeperToken({ dataDirectory, account: "app" });
  const ann = await appOn("ann").create({ name: "club", token });
  const app = appOn("ben");
  const ben = await app.join(await ann.invite());
  const phrase = (await app.account.showPhrase())!;
  await app.account.confirmPhrase(phrase);
  await write(ann, "hall1", "attic2", "cellar3");
  await deliver(ann, ben);
  return { ann, app, ben, phrase };
}

it("saves unwritten marks at a sign-out, and marks nothing after it", async () => {
  const { app, ben, phrase } = await scene();
  const unread = ben.tables.messages.unread({ by: "room" });
  await watched(unread);
  // After this write, the next mark would wait for a whole pause.
  await unread.markRead("hall");
  await ben.flush();
  await unread.markRead("attic");
  await app.account.signOut();
  await until(() => expect(unread.getSnapshot().error?.code).toBe("closed"));
  expect(await failureOf(unread.markRead())).toMatchObject({ code: "closed" });

  expect(await app.recover({ phrase })).toEqual([]);
  await ben.close();
  expect(await unreadIds((await app.resume())!)).toEqual(["cellar3"]);
});

it.each(["account", "team"])(
  "a sign-out of the %s saves the marks that earlier pages have left",
  async (of) => {
    const { ann, app, ben, phrase } = await scene();
    const scope = hashedName(ben.id, "messages", "channel");
    const { key: annKey } = await ann.me.ready();
    const { key: benKey } = await ben.me.ready();
    const all = new Map([[annKey.slice(0, 16), 2n ** 63n]]);
    fakePage();
    new PageMarks({ scope, deviceKey: benKey }).raise('"hall"', all);
    new PageMarks({ scope, deviceKey: annKey }).raise('"attic"', all);
    await (of === "team" ? ben : app.account).signOut();
    vi.unstubAllGlobals();

    await app.recover({ phrase });
    await ben.close();
    expect(await unreadIds((await app.resume())!)).toEqual(["attic2", "cellar3"]);
  },
);
