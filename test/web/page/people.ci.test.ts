/** One person sets up a phrase, adds a device, loses her devices and returns. Each test continues from the previous one. */
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { button, membersPath, row } from "./member-locators.ts";
import { pageNode } from "../page-node.ts";
import { Screen } from "./screens.ts";

describeInBrowser("a person with several devices on the page", () => {
  const laptop = pageNode();
  const phone = pageNode();
  const ben = pageNode();
  const spare = pageNode();
  // One screen saves time. The phone is harder for the layout.
  const screen = new Screen(true);
  const dialog = () => screen.page.getByRole("dialog");
  const heading = (name: string) => screen.page.getByRole("heading", { name, exact: true });
  const actions = (name: string) => button(screen.page, `Actions for ${name}`);
  const urls: string[] = [];
  let words: string[] = [];
  let path = "";

  async function givePhrase(): Promise<void> {
    await screen.type(dialog().getByLabel("Recovery phrase"), words.join(" "));
    await screen.use(button(dialog(), "Check the phrase"));
    await expectShown(dialog().getByText("The recovery phrase is correct."));
  }

  async function confirm(verb: string): Promise<void> {
    await screen.use(button(dialog(), verb));
    await dialog().waitFor({ state: "detached" });
  }

  async function expectPhraseForgotten(): Promise<void> {
    const stored = await screen.page.evaluate<string>("JSON.stringify([localStorage, sessionStorage])");
    const everything = [stored, await screen.page.content(), ...urls].join();
    expect(everything).not.toMatch(new RegExp(words.slice(1, 4).join("(\\W|%20|li)+")));
  }

  it("shows a new phrase, and checks the copy", async () => {
    await Promise.all(
      Object.entries({ laptop, phone, ben, spare }).map(([name, node]) =>
        node.answer("node", "set-name", name),
      ),
    );
    const page = await screen.open(laptop);
    page.on("request", (request) => urls.push(request.url()));
    await screen.use(button(page, "Set up"));
    await screen.type(dialog().getByLabel("Your name"), "Ann");
    await screen.use(button(dialog(), "Show my phrase"));
    await until(async () =>
      expect((words = await dialog().getByRole("listitem").allTextContents())).toHaveLength(12),
    );
    await screen.check("phrase");
    await screen.use(button(dialog(), "I have written it down"));
    await screen.use(button(dialog(), "Use this phrase"));
    await until(async () => expect(await dialog().getByRole("alert").count()).toBe(3));
    for (const label of await dialog().locator("label").allTextContents())
      await screen.type(dialog().getByLabel(label, { exact: true }), words[Number(label.slice(5)) - 1]!);
    await confirm("Use this phrase");
    await expectShown(button(page, "Link a device"));
    await expectPhraseForgotten();
  });

  it("adds a device with one link, and sees it join", async () => {
    await laptop.answer("store", "create", "team", "--root");
    await laptop.answer("put", "plan", "first");
    await ben.joinWithoutAccount(await laptop.answer("peer", "invite"));
    path = await membersPath(laptop, "team");
    const page = await screen.open(laptop, path);
    await screen.use(button(page, "Add a device"));
    await expectShown(dialog().getByRole("img", { name: "QR code of the link" }));
    await phone.answer("team", "join", await dialog().getByRole("textbox", { name: "Link" }).inputValue());
    await expectShown(heading("Ann (phone) has joined"));
    await confirm("Done");
    await expectShown(row(page, "Devices of Ann", "laptop").getByText("this device"));
    await expectShown(row(page, "Devices of Ann", "phone").getByText("has every write"));
    await screen.check("people");
  });

  it("shows no second phrase on a device that was added to one store", async () => {
    await screen.use(button(await screen.open(phone), "Set up"));
    await screen.use(button(dialog(), "Show my phrase"));
    await expectShown(dialog().getByText("stores have a phrase"));
    expect(await dialog().getByRole("listitem").count()).toBe(0);
  });

  it("asks for the phrase only to remove an older device", async () => {
    await screen.open(laptop, path);
    await screen.choose(actions("the device Ann (phone)"), "Remove the device");
    await expectShown(dialog().getByText("What happens to its writes"));
    await confirm("Cancel");
    await phone.answer("put", "note", "from the phone", "--wait", "all");
    await screen.open(phone, path);
    await screen.choose(actions("the device Ann (laptop)"), "Remove the device");
    const longest = words.reduce((a, b) => (b.length > a.length ? b : a));
    await screen.type(
      dialog().getByLabel("Recovery phrase"),
      words.join(" ").replace(longest, `${longest}q`),
    );
    await screen.use(button(dialog(), "Check the phrase"));
    await expectShown(dialog().getByRole("alert").getByText(`"${longest}"`));
    await screen.check("remove-device");
    await givePhrase();
    await confirm("Remove the device");
    await expectShown(row(screen.page, "Former devices", "Ann (laptop)"));
    await expectPhraseForgotten();
  });

  it("recovers with a link and the phrase, and lists the changes of all her devices", async () => {
    await phone.answer("store", "wait", "ben");
    const page = await screen.open(spare);
    await Promise.all([laptop.stop(), phone.stop()]);
    await screen.use(button(page, "Recover with your phrase"));
    await screen.type(dialog().getByLabel("Address of a keeper, or a link"), words.join(" "));
    await screen.type(dialog().getByLabel("Recovery phrase", { exact: true }), words.join(" "));
    expect(await page.evaluate("JSON.stringify(sessionStorage)")).not.toContain(words.join(" "));
    await screen.type(
      dialog().getByLabel("Address of a keeper, or a link"),
      await ben.answer("peer", "link"),
    );
    await confirm("Recover");
    await expectShown(page.getByText("plan", { exact: true }));
    await expectPhraseForgotten();
    await screen.open(spare, path.replace(/members$/, "activity"));
    await page.getByLabel("Member").selectOption({ label: "Ann" });
    const changes = page.getByRole("list", { name: "Changes, latest first" });
    await until(async () => expect(await changes.getAttribute("aria-busy")).toBe("false"));
    await until(async () =>
      expect(await changes.textContent()).toMatch(/Ann \(phone\) \w+ note.*Ann \(laptop\) \w+ plan/),
    );
  });
});
