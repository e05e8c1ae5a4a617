/** Runs the same test on a desktop with the keyboard alone, and on a phone by touch. */
import type { BrowserContextOptions, Locator, Page } from "playwright-core";
import { expect } from "vitest";
import type { Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { expectAccessibleInThemes } from "../accessibility.ts";
import { Browser, describeInBrowser, isThorough, type WatchedPage } from "../browser.ts";

/** What the tests use of an element. They compile without the browser's types. */
interface PageElement {
  readonly host?: PageElement;
  readonly isConnected: boolean;
  readonly ownerDocument: { readonly activeElement: PageElement };
  focus(): void;
  matches(selector: string): boolean;
  getRootNode(): PageElement;
  compareDocumentPosition(other: PageElement): number;
}

interface Sighting {
  readonly hasFocus: boolean;
  readonly isBeforeFocus: boolean;
  readonly isToggle: boolean;
}

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
/** A control that takes more presses of Tab counts as unreachable. */
const TAB_COUNT_MAX = 150;

interface ScreenOptions extends BrowserContextOptions {
  /** Usually the suite runs on one screen only. This chooses the phone. */
  readonly prefersPhone?: boolean;
}

export function describeOnScreens(
  name: string,
  body: (screen: Screen) => void,
  { prefersPhone = false, ...options }: ScreenOptions = {},
): void {
  for (const isPhone of isThorough ? [false, true] : [prefersPhone])
    describeInBrowser(`${name}, ${isPhone ? "on a phone" : "by keyboard"}`, () =>
      body(new Screen(isPhone, options)),
    );
}

export class Screen {
  readonly isPhone: boolean;
  readonly browser: Browser;
  #watched: WatchedPage | undefined;
  #node: Daemon | undefined;

  /** Must be called in a `describe`. */
  constructor(isPhone: boolean, options: BrowserContextOptions = {}) {
    this.isPhone = isPhone;
    // Colors would otherwise be measured while they fade.
    this.browser = new Browser({ reducedMotion: "reduce", ...(isPhone && PHONE), ...options });
  }

  get watched(): WatchedPage {
    return this.#watched!;
  }

  get page(): Page {
    return this.watched.page;
  }

  /** Signs in at the first visit of a node. */
  async open(node: Daemon, path = "/"): Promise<Page> {
    if (this.#watched === undefined) {
      this.#watched = await this.browser.open();
      // A tap moves the focus only to some elements, and a page that has just loaded has none.
      if (!this.isPhone)
        await this.page.addInitScript('addEventListener("focusin", () => (window.hadFocus = true))');
    }
    if (this.#node !== node) {
      // The page of another node would go on polling.
      await this.page.goto("about:blank");
      await this.watched.signIn(node);
    }
    // Signing in again returns to the last place.
    if (this.#node !== undefined || path !== "/") await this.watched.goTo(path);
    this.#node = node;
    return this.page;
  }

  /** Presses a button, follows a link or toggles a checkbox. */
  async use(control: Locator): Promise<void> {
    if (this.isPhone) return control.tap();
    const { isToggle } = await this.#reach(control, "Tab");
    await this.page.keyboard.press(isToggle ? "Space" : "Enter");
  }

  /** Replaces the text of a field. */
  async type(field: Locator, text: string): Promise<void> {
    await (this.isPhone ? field.tap() : this.reach(field));
    await this.page.keyboard.press("ControlOrMeta+a");
    await (text === "" ? this.page.keyboard.press("Delete") : this.page.keyboard.insertText(text));
  }

  async choose(menuButton: Locator, name: string | RegExp): Promise<void> {
    await this.use(menuButton);
    const item = this.page.getByRole("menuitem", { name });
    if (this.isPhone) return item.tap();
    await until(async () => expect(await this.page.locator("[role=menu]:focus-within").count()).toBe(1));
    await this.reach(item, "ArrowDown");
    await this.page.keyboard.press("Enter");
  }

  /** Moves the focus to a control, with keys only. */
  async reach(control: Locator, key = "Tab"): Promise<void> {
    await this.#reach(control, key);
  }

  async #reach(control: Locator, key: string): Promise<Sighting> {
    await control.waitFor();
    await until(() => control.isEnabled());
    if (key === "Tab" && !isThorough && (await control.evaluate(jumpTo)))
      await this.page.keyboard.press("Shift+Tab");
    let step: string | undefined;
    // A search for the control costs more than a key press. So it is repeated only if the element has the focus or is gone.
    for (let count = 0; ;) {
      const element = await control.elementHandle();
      let seen = await element.evaluate(sightingOf);
      if (seen?.hasFocus === true) return seen;
      for (; seen?.hasFocus === false; seen = await element.evaluate(sightingOf)) {
        step ??= key === "Tab" && seen.isBeforeFocus ? "Shift+Tab" : key;
        expect(count++, `presses of ${step} to reach ${String(control)}`).toBeLessThan(TAB_COUNT_MAX);
        await this.page.keyboard.press(step);
      }
    }
  }

  /** Checks what must hold in every view, and takes its picture. */
  async check(picture?: string): Promise<void> {
    await until(async () => expect(await this.page.evaluate(LAYOUT_PROBLEMS)).toEqual([]));
    const name = this.isPhone ? `${picture}-phone` : picture;
    await expectAccessibleInThemes(this, this.isPhone && !isThorough ? "dark" : "light", async (theme) => {
      if (picture !== undefined) await this.watched.picture(theme === "dark" ? `${name}-dark` : name!);
    });
    expect(this.watched.complaints).toEqual([]);
  }
}

/** Runs in the page. Returns whether the focus was elsewhere. A step back and forth then shows that Tab stops here. */
function jumpTo(element: PageElement): boolean {
  if (element.matches(":focus-within")) return false;
  element.focus();
  return true;
}

/** Runs in the page. Returns nothing if the page has removed the element. */
function sightingOf(element: PageElement): Sighting | undefined {
  if (!element.isConnected) return undefined;
  const focused = element.ownerDocument.activeElement;
  return {
    hasFocus: element.matches(":focus-within"),
    // The bit says that the control precedes the focus.
    isBeforeFocus: (focused.compareDocumentPosition(element.getRootNode().host ?? element) & 2) !== 0,
    isToggle: element.matches("[type=checkbox], [type=radio]"),
  };
}

const LAYOUT_PROBLEMS = `(() => {
  const problems = [];
  if (document.querySelector("main [data-loading]")) problems.push("a part is still loading");
  for (const element of document.querySelectorAll("html, main, .tab-body, [role=dialog]"))
    if (element.scrollWidth > element.clientWidth + 1) problems.push("too wide: " + element.tagName + "." + element.className);
  for (const element of document.querySelectorAll("[aria-activedescendant]"))
    if (!document.getElementById(element.getAttribute("aria-activedescendant"))) problems.push("no active descendant");
  if (window.hadFocus && document.activeElement === document.body) problems.push("the focus is on the body");
  return problems;
})()`;
