import { expect, it, onTestFinished } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { scene } from "./account-scene.ts";

it("does not call an account saved while the app holds typing back", async () => {
  await using world = scene();
  const { found, savePhrase, account } = await world.start("laptop");
  await found("flat");
  await savePhrase();
  const own = (await account.open())!;
  const note = (await own.tables.notes.get(await own.tables.notes.insert({ text: "" })))!;
  onTestFinished(account.isSaved.subscribe(() => undefined));
  const isSaved = () => account.isSaved.getSnapshot().value;
  for (const text of ["a", "ab"]) {
    await until(isSaved);
    void note.$set({ text });
    expect(isSaved()).toBe(false);
  }
  await until(isSaved);
});
