import type { Locator } from "playwright-core";
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { createTeam } from "./create-team.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

const SECOND_MS = 1_000;

describeOnScreens(
  "the past of a team",
  (screen) => {
    const ann = pageNode();
    const button = (name: string): Locator => screen.page.getByRole("button", { name, exact: true });
    const names = (): Promise<string[]> => screen.page.locator(".keys-name").allInnerTexts();
    const stored = (): Promise<string> => ann.answer("list");
    const enter = async (ms: number): Promise<void> => {
      const field = screen.page.getByLabel("Time", { exact: true });
      // The order of the parts of a date depends on the machine, so they cannot be typed.
      await field.fill(new Date(ms).toISOString().slice(0, 19).replace(/:00$/, ""));
      await screen.use(button("Show"));
    };

    it("is browsed, and a folder of it is restored after a preview", async () => {
      await ann.answer("node", "set-name", "ann");
      const id = await createTeam(ann, "team");
      for (const key of ["notes/kept", "notes/lost", "notes/plan", "readme"])
        await ann.answer("put", key, "Ship on Friday");
      // The field takes whole seconds.
      const thenMs = Date.now();
      await until(() => Math.floor(Date.now() / SECOND_MS) > Math.floor(thenMs / SECOND_MS));
      for (const key of ["notes/new", "notes/plan", "readme"]) await ann.answer("put", key, "Oops");
      await ann.answer("delete", "notes/lost");
      const today = await stored();

      const page = await screen.open(ann, `/stores/${id}`);
      await screen.use(button("Earlier time"));
      await screen.use(button("1 week ago"));
      await screen.check("past-time");
      await screen.use(button("Show"));
      await expectShown(page.getByText("The team did not exist yet"));
      await screen.check("past-too-early");
      await screen.use(button("Change the time"));
      await enter(thenMs + 86_400_000);
      await expectShown(page.getByText("enter a time in the past"));
      await enter(thenMs);
      await expectShown(page.getByRole("heading", { name: /team had 4 keys on/ }));
      await screen.use(button("notes/"));
      await until(async () => expect(await names()).toEqual(["kept", "lost", "plan"]));
      await screen.check("past-keys");
      await screen.use(button("plan"));
      await expectShown(page.locator(".value-detail").getByText("Ship on Friday"));
      await screen.check("past-key");
      await screen.use(button("Back to the keys"));

      await screen.use(button("Restore this folder"));
      await expectShown(
        page.getByText("This brings back 1 key, changes 1 key, and deletes 1 key. 1 key is the same."),
      );
      await screen.check("past-restore");
      expect(await stored()).toBe(today);
      await screen.use(button("Restore 3 keys"));
      await expectShown(button("Earlier time"));
      await until(async () => expect(await names()).toEqual(["kept", "lost", "plan"]));
      expect([await ann.answer("get", "notes/plan"), await ann.answer("get", "readme")]).toEqual([
        "Ship on Friday",
        "Oops",
      ]);
      await screen.check("past-restored");
      await screen.use(button("Undo"));
      await until(async () => expect(await stored()).toBe(today));
    });
  },
  { timezoneId: "UTC" },
);
