/** Uses a page by its labels and texts, in any engine. */
import { expect } from "vitest";
import { until } from "../../harness/until.ts";
import { run, type Tab } from "../in-tab.ts";
import { StarterUser } from "./starter-user.ts";

export class Person {
  readonly tab: Tab;
  /** The same person in the screens around the tracker. */
  readonly screens: StarterUser;

  constructor(tab: Tab) {
    this.tab = tab;
    this.screens = new StarterUser(tab);
  }

  /** Answers the tracker's question for a keeper token, until the page loads again. */
  async knowToken(token: string): Promise<void> {
    await run(this.tab, `prompt = () => ${JSON.stringify(token)}`);
  }

  /** Runs the code as soon as the element is there, which it knows as `found`. */
  async with(selector: string, code: string, text?: string): Promise<void> {
    const find = `[...document.querySelectorAll(${JSON.stringify(selector)})]
      .findLast((each) => !each.disabled && each.textContent.includes(${JSON.stringify(text ?? "")}))`;
    await until(async () =>
      expect(
        await run(
          this.tab,
          `const found = ${find}; if (!found) return document.body.innerText; ${code}; return true`,
        ),
      ).toBe(true),
    );
  }

  click(text: string): Promise<void> {
    return this.with("button, .panes a.button", "found.click()", text);
  }

  async follow(...links: string[]): Promise<void> {
    for (const text of links) await this.with("a", "found.click()", text);
  }

  /** Replaces the text of an input, or chooses an option. */
  fill(label: string, value: string): Promise<void> {
    // React ignores an assignment to the element's own property.
    const code = `Reflect.set(Object.getPrototypeOf(found), "value", ${JSON.stringify(value)}, found);
      found.dispatchEvent(new Event(found.tagName === "SELECT" ? "change" : "input", { bubbles: true }))`;
    return this.with(`[aria-label="${label}"]`, code);
  }

  async submit(label: string, value: string): Promise<void> {
    await this.fill(label, value);
    await this.with(`[aria-label="${label}"]`, "found.form.requestSubmit()");
  }

  /** Only one tab has the keyboard, so this calls the editor. */
  write(where: "start" | "end", text: string): Promise<void> {
    const position = where === "start" ? "1" : "found.editor.state.doc.content.size - 1";
    return this.with(
      ".tiptap",
      `found.editor.commands.insertContentAt(${position}, { type: "text", text: ${JSON.stringify(text)} })`,
    );
  }

  text(selector = "body"): Promise<unknown> {
    return this.property(selector, "innerText.trim()");
  }

  property(selector: string, path: string): Promise<unknown> {
    return run(this.tab, `return document.querySelector(${JSON.stringify(selector)})?.${path} ?? ""`);
  }
}
