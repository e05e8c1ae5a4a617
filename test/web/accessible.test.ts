/** Every page, in both themes and on a phone. */
import { beforeAll, expect, it } from "vitest";
import { expectAccessible } from "./accessibility.ts";
import { Browser, describeInBrowser, expectShown, type WatchedPage } from "./browser.ts";
import { seedStores, type SeededStores } from "./seeded-stores.ts";
import { WebNode } from "./web-node.ts";

const looks = [
  { name: "light", options: { colorScheme: "light" } },
  { name: "dark", options: { colorScheme: "dark" } },
  { name: "on a phone", options: { colorScheme: "light", viewport: { width: 375, height: 720 } } },
] as const;

describeInBrowser("the web page", () => {
  const node = new WebNode();
  let stores: SeededStores;

  beforeAll(async () => {
    stores = await seedStores(node.node);
  });

  for (const { name, options } of looks) {
    describeInBrowser(name, () => {
      const browser = new Browser(options);
      let seen: WatchedPage;

      beforeAll(async () => {
        seen = await browser.open();
        await seen.signIn(node.node);
      });

      it.each([
        ["the overview", () => "/", "Uptime"],
        ["the stores", () => "/stores", "core:logstore"],
        ["events", () => "/events", "No events yet"],
        ["the cluster page without a cluster", () => "/cluster", "knows no clusters"],
        ["an unknown page", () => "/no/such/place", "There is no page"],
        ["keys", () => `/stores/${stores.notes}/keys`, "garden/beans"],
        ["a key", () => `/stores/${stores.notes}/keys/${hex("garden/beans")}`, "All writes"],
        ["a log", () => `/stores/${stores.journal}/log`, "sowed beans"],
        ["a method", () => `/stores/${stores.notes}/methods/Resolve`, "End a conflict"],
        ["a stream", () => `/stores/${stores.notes}/methods/Watch`, "Watch a key"],
        ["the state of a store", () => `/stores/${stores.notes}/state`, "app/keys"],
        ["the settings of a store", () => `/stores/${stores.notes}/settings`, "Fetch"],
      ])("shows %s without accessibility violations", async (_, path, sign) => {
        await seen.goTo(path());
        await expectShown(seen.page.getByText(sign).first());
        await expectAccessible(seen);
      });

      it.each([
        ["the list of keyboard shortcuts", "?", "go to any page by name"],
        ["the page search", "Control+k", "No match."],
        ["the dialog to create a store", "c", "Optional. It helps people"],
      ])("opens %s without accessibility violations", async (_, key, sign) => {
        await seen.goTo("/stores");
        await expectShown(seen.page.getByRole("heading", { name: "Stores", level: 1 }));
        await seen.page.keyboard.press(key);
        if (key === "Control+k") await seen.page.getByRole("dialog").getByRole("combobox").fill("zzz");
        await expectShown(seen.page.getByText(sign).first());
        await expectAccessible(seen);
      });

      it("shows errors and nested fields of a form without accessibility violations", async () => {
        await seen.goTo(`/stores/${stores.notes}/methods/Batch`);
        await seen.page.getByRole("button", { name: "Add writes" }).click();
        await seen.page.getByLabel("Format of key").selectOption("hex");
        await seen.page.getByLabel("key", { exact: true }).fill("xyz");
        await seen.page.getByRole("button", { name: "Call" }).click();
        await expectShown(seen.page.getByText("hex is pairs of the digits"));
        await expectAccessible(seen);
      });

      it("fits the width of the window", async () => {
        for (const path of [
          "/",
          "/stores",
          `/stores/${stores.notes}/keys`,
          `/stores/${stores.notes}/members`,
        ]) {
          await seen.goTo(path);
          await expectShown(seen.page.getByRole("heading", { level: 1 }));
          if (path.endsWith("members")) await expectShown(seen.page.getByText("in 6 days").first());
          const beyond = await seen.page.evaluate("document.documentElement.scrollWidth - innerWidth");
          expect(beyond, path).toBeLessThanOrEqual(0);
        }
      });
    });
  }
});

function hex(text: string): string {
  return Buffer.from(text).toString("hex");
}
