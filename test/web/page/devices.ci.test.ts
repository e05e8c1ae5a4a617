/** Signing in and out, and pairing over TLS. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens, type Screen } from "./screens.ts";

const PLACE = "/stores?q=kept";

describeOnScreens("signing in", (screen) => {
  const ada = pageNode();
  const link = (): Promise<string> => ada.answer("node", "link");

  it("says how to allow other devices, and shows nothing after signing out", async () => {
    const page = await screen.open(ada, "/devices");
    await expectShown(page.getByText("lattice --daemon --web-remote 8443"));
    await screen.check("devices-off");
    await signOut(screen);
    await expectShown(page.getByText("You are not signed in to this node"));
    await expectShown(page.getByText(`lattice node link --data ${ada.dataDirectory}`));
    await screen.watched.goTo("/?token=used");
    await expectShown(page.getByText("This link was already used or has expired"));
    await screen.check("sign-in");
    await screen.watched.goTo(PLACE);
    await expectShown(page.getByText("You are not signed in to this node"));
  });

  it("keeps the input after a mistake and while it polls, and accepts a pasted link in place", async () => {
    const { page } = screen;
    const field = page.getByLabel("Or paste the link");
    const submit = async (text: string): Promise<void> => {
      await screen.type(field, text);
      await screen.use(button(page, "Sign in"));
    };
    await submit("/?token=used");
    await expectShown(page.getByText("this link was already used"));
    await submit("no token");
    await expectShown(page.getByText("wrong token"));
    await page.waitForResponse(/GetStatus/);
    expect(await field.inputValue()).toBe("no token");
    await submit(await link());
    await expectShown(page.locator("#content h1"));
    expect(placeOf(page)).toBe(PLACE);
  });

  it("keeps the place and a draft if a new link is opened in the tab", async () => {
    const { page } = screen;
    const create = page.locator("#content").getByRole("button", { name: "Create a store" }).first();
    const name = page.getByRole("dialog").getByLabel("Name");
    await screen.use(create);
    await screen.type(name, "half a na");
    await page.context().clearCookies();
    await expectShown(page.getByText("You are not signed in to this node"));
    await page.goto(await link());
    await screen.use(create);
    expect([placeOf(page), await name.inputValue()]).toEqual([PLACE, "half a na"]);
    await screen.watched.goTo("/");
    await expectShown(page.locator("#content h1"));
    expect(placeOf(page)).toBe("/");
  });
});

describeOnScreens(
  "pairing",
  (screen) => {
    const ada = pageNode("--web-remote", "127.0.0.1:0");
    const offer = () => ada.json<{ link: string; code: string }>("node", "pair");

    it("shows a code to the owner, who sees the device arrive and removes it", async () => {
      const page = await screen.open(ada, "/devices");
      const dialog = page.getByRole("dialog");
      await screen.use(button(page, "Pair a device"));
      await expectShown(dialog.getByRole("img", { name: "QR code" }));
      await offer();
      await screen.use(button(page, "New code"));
      const code = await dialog.getByText(/^\d{4} \d{4}$/).innerText();
      await screen.check("pair");

      const other = await screen.browser.open();
      await other.goToOrigin(await dialog.locator("code").first().innerText());
      await other.page.getByLabel("Code").fill(code);
      await other.page.getByLabel("Name of this device").fill("Ada's phone");
      await button(other.page, "Pair this device").click();
      await expectShown(other.page.locator("#content h1"));

      await page.bringToFront();
      await expectShown(dialog.getByText("Ada's phone is paired"));
      await screen.use(button(page, "Done"));
      await expectShown(page.getByRole("heading", { name: "1 other device can open this page" }));
      await screen.check("devices");
      await screen.use(button(page, "Remove Ada's phone"));
      await screen.check();
      await screen.use(button(page, "Remove"));
      await expectShown(page.getByRole("heading", { name: "No device is paired yet" }));
      await other.page.bringToFront();
      await expectShown(other.page.getByText("This device is not paired"));
      expect(other.complaints).toEqual([]);
      await other.page.close();
    });

    it("pairs by the link of the QR code, offers no pairing there, and unpairs by signing out", async () => {
      const { page, watched } = screen;
      const { link, code } = await offer();
      await watched.goToOrigin(link);
      await watched.goTo("/devices");
      await screen.type(page.getByLabel("Code"), "1");
      await screen.use(button(page, "Pair this device"));
      await expectShown(page.getByText("the code is wrong or no longer valid"));
      await screen.check("pair-form");
      await page.goto(link);
      await until(async () => expect(await page.getByLabel("Code").inputValue()).toBe(code));
      expect(placeOf(page)).toBe("/devices");
      await screen.use(button(page, "Pair this device"));
      await expectShown(page.getByRole("heading", { name: "This device is paired" }));
      expect(await button(page, "Pair a device").count()).toBe(0);
      await screen.check("paired");
      await signOut(screen);
      await expectShown(page.getByText("This device is not paired"));
      expect(await ada.json("node", "devices")).toMatchObject({ devices: [] });
    });
  },
  { ignoreHTTPSErrors: true },
);

async function signOut(screen: Screen): Promise<void> {
  await screen.use(screen.page.locator("#content").getByRole("button", { name: "Sign out" }));
  await screen.use(screen.page.getByRole("dialog").getByRole("button", { name: "Sign out" }));
}

function button(page: Page, name: string) {
  return page.getByRole("button", { name, exact: true });
}

function placeOf(page: Page): string {
  return page.url().slice(new URL(page.url()).origin.length);
}
