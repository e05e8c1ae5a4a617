/** `app.onNotice`, which hears the teams that are not open. */
import { expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, type AppNotice } from "../../src/index.ts";
import { chatScene, tables } from "../news/chat-scene.ts";

it("hears each notice of a closed team once, also of one that is joined later", async () => {
  const { mesh, keeper, ann, join } = await chatScene();
  const now = vi.spyOn(Date, "now").mockImplementation(() => Math.floor(mesh.clock.now()));
  onTestFinished(() => now.mockRestore());
  const ben = await join("ben");
  await ben.team.close();
  const heard: AppNotice[] = [];
  onTestFinished(ben.app.on({ device: ben.device }).onNotice((notice) => heard.push(notice)));
  await ann.team.confirmed();
  await ann.team.notify(["ben"], { title: "Hello", url: "/hall" });
  await until(() => heard.length > 0);

  const choir = await ann.app.create({ name: "choir", token: keeper.token() });
  await (await ben.app.join(await choir.invite())).close();
  await choir.synced();
  await choir.notify(["ben"], { title: "Sing" });
  await until(() => heard.length > 1);
  expect(heard).toMatchObject([
    { title: "Hello", url: "/hall", from: { name: "ann" }, team: { id: ann.team.id, name: "club" } },
    { title: "Sing", team: { id: choir.id, name: "choir" } },
  ]);
});

it("needs an app with accounts", () => {
  expect(() => defineApp({ tables }).onNotice(() => undefined)).toThrow("give defineApp the option account");
});
