/** Uses the starter in any engine. Like a person, it reaches only the dialog on top, and waits for busy buttons. */
import { expect } from "vitest";
import { until } from "../../harness/until.ts";
import { run, type Tab } from "../in-tab.ts";

const TOP = `([...document.querySelectorAll("dialog")].at(-1) ?? document.body)`;

const named = (name: string): string => `.lattice-${name}`;

export class StarterUser {
  readonly tab: Tab;
  clickCount = 0;

  constructor(tab: Tab) {
    this.tab = tab;
  }

  /** On the first screen. */
  async createTeam(team: string, name: string): Promise<void> {
    await this.fill("Your name", name);
    await this.submit("Team name", team);
    await this.isIn(team);
  }

  /** On the screen of an invite. */
  async join(name: string): Promise<void> {
    await this.fill("Your name", name);
    await this.click("Join the team");
    await this.isIn("");
  }

  async invite(): Promise<string> {
    await this.open("Members", "Invite people");
    const link = await this.valueOf("Invite link");
    await this.closeDialogs();
    return link;
  }

  /** Leaves the dialog open, which shows the outcome. */
  async deviceLink(): Promise<string> {
    await this.open("Account", "Add a device", "Create a link");
    return await this.valueOf("Device link");
  }

  async savePasskey(): Promise<void> {
    await this.open("Save with a passkey");
    await this.hasStatus("Saved");
  }

  /** Returns the phrase. */
  async saveWords(): Promise<string> {
    await this.open("Use words");
    const words = await this.words();
    await this.click("I have saved them");
    await this.submit("Recovery phrase", words);
    await this.hasStatus("Saved");
    return words;
  }

  async words(): Promise<string> {
    await this.#with(named("words"), "", "");
    return (await this.all(`${named("words")} li`)).join(" ");
  }

  /** Without words, it uses a passkey. It does not wait for the outcome. */
  async signIn(words?: string): Promise<void> {
    await this.click(words === undefined ? "Sign in with a passkey" : "Sign in with words");
    if (words !== undefined) await this.submit("Recovery phrase", words);
  }

  async addTask(title: string): Promise<void> {
    await this.closeDialogs();
    await this.submit("New task", title);
  }

  /** Newest first. */
  hasTasks(...titles: string[]): Promise<void> {
    return until(async () => expect(await this.all('[aria-label="Title"]', "value")).toEqual(titles));
  }

  hasTeams(...names: string[]): Promise<void> {
    return this.#lists("Teams", "Your teams", (found) => expect(found).toEqual(names));
  }

  hasMembers(...names: string[]): Promise<void> {
    return this.#lists("Members", "Members", (found) =>
      expect(found.map((name) => name.replace(" (you)", "")).toSorted()).toEqual(names.toSorted()),
    );
  }

  hasDevices(count: number): Promise<void> {
    return this.#lists("Account", "Your devices", (found) => expect(found).toHaveLength(count));
  }

  hasStatus(label: string): Promise<void> {
    return until(async () => expect(await this.all(named("status")), await this.#text()).toEqual([label]));
  }

  async isIn(team: string): Promise<void> {
    await this.#with(named("teams"), `Teams: ${team}`, "");
  }

  sees(text: string): Promise<void> {
    return until(async () => {
      const shown = await this.#text();
      if (!shown.includes(text)) throw new Error(`"${text}" is not in ${JSON.stringify(shown)}`);
    });
  }

  seesNo(text: string): Promise<void> {
    return until(async () => expect(await this.#text()).not.toContain(text));
  }

  /** Closes all dialogs, and then clicks. */
  async open(...names: string[]): Promise<void> {
    await this.closeDialogs();
    await this.click(...names);
  }

  closeDialogs(): Promise<void> {
    return until(async () =>
      expect(await run(this.tab, `${TOP}.close?.(); return ${TOP}.tagName`)).toBe("BODY"),
    );
  }

  /** Clicks buttons and checkboxes in turn, each by a part of its name. */
  async click(...names: string[]): Promise<void> {
    for (const name of names) {
      await this.#with("button, summary, label", name, "found.focus(); found.click()");
      this.clickCount++;
    }
  }

  async fill(label: string, value: string): Promise<void> {
    // React ignores an assignment to the element's own property.
    const code = `found.focus(); Reflect.set(Object.getPrototypeOf(found), "value", ${JSON.stringify(value)}, found);
      found.dispatchEvent(new Event("input", { bubbles: true }))`;
    await this.#with("input, textarea", label, code);
  }

  async submit(label: string, value: string): Promise<void> {
    await this.fill(label, value);
    await this.#with("input, textarea", label, "found.form.requestSubmit()");
  }

  valueOf(label: string): Promise<string> {
    return this.#with("input", label, "return { value: found.value }");
  }

  /** Returns a property of each element, also of those behind a dialog. */
  all<Value = string>(selector: string, path = "textContent"): Promise<Value[]> {
    return run(
      this.tab,
      `return [...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.${path})`,
    );
  }

  #text(): Promise<string> {
    return run(this.tab, "return document.body.innerText");
  }

  async #lists(button: string, list: string, check: (names: string[]) => void): Promise<void> {
    await this.open(button);
    await until(async () =>
      check(await this.all(`ul[aria-label="${list}"] ${named("grow")}`, "firstChild.data")),
    );
    await this.closeDialogs();
  }

  /** Runs the code as soon as the element is ready, which it knows as `found`. */
  async #with(selector: string, name: string, code: string): Promise<string> {
    const body = `const found = [...${TOP}.querySelectorAll(${JSON.stringify(selector)})].findLast((each) =>
        (each.getAttribute("aria-label") ?? (each.labels?.[0] ?? each).textContent).includes(${JSON.stringify(name)}));
      const isBusy = found?.form?.querySelector("[aria-busy=true]") ?? document.querySelector("[aria-haspopup][aria-busy=true]");
      if (!found || found.matches(":disabled") || isBusy) return { shown: document.body.innerText };
      ${code}; return { value: "" }`;
    return await until(async () => {
      const { value, shown } = await run<{ value?: string; shown?: string }>(this.tab, body);
      if (value === undefined) throw new Error(`"${name}" is not ready in: ${shown}`);
      return value;
    });
  }
}
