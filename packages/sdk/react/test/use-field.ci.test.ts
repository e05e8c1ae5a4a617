import { TeamProvider, useField, useRow, useTeam } from "@lattice/react";
import type { HTMLInputElement } from "happy-dom";
import { act, createElement as h, Fragment } from "react";
import { describe, expect, it, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { app, render, twoMembers, usePage, window, type schema } from "./page.ts";

usePage();

interface Props {
  readonly id: string;
  readonly name: "title" | "points";
}

/** The text of the page is the row's value, and the error. */
function Editor({ id, name }: Props) {
  const issue = useRow(useTeam(app).tables.issues, id);
  const field = useField(issue, name);
  const type = name === "points" ? "number" : "text";
  return h(
    Fragment,
    null,
    h("input", { type, ...(field as object) }),
    JSON.stringify(issue?.[name]),
    field.error,
  );
}

async function editor(name: Props["name"] = "title") {
  const members = await twoMembers();
  await members.ann.tables.issues.query().ready();
  const view = (id: string) => h(TeamProvider<typeof schema>, { team: members.ann }, h(Editor, { id, name }));
  const page = await render(view("a"));
  await until(() => expect(page.container.querySelector("input")).not.toBeNull());
  const input: HTMLInputElement = page.container.querySelector("input")!;
  act(() => input.focus());
  const fire = (type: string) =>
    act(() => void input.dispatchEvent(new window.Event(type, { bubbles: true })));
  /** As a browser does it, past React's own setter. */
  const type = (text: string, caret?: number): void => {
    Reflect.set(Object.getPrototypeOf(input) as object, "value", text, input);
    if (caret !== undefined) input.setSelectionRange(caret, caret);
    fire("input");
  };
  const remote = async (title: string): Promise<void> => {
    await members.settled();
    await members.ben.tables.issues.update("a", { title });
    await members.settled();
  };
  const versions = async () => {
    await members.settled();
    const row = await members.ben.tables.issues.get("a");
    return row?.$conflicts.title?.map(({ value }) => value) ?? [row?.title];
  };
  return { ...members, page, view, input, fire, type, remote, versions };
}

describe("useField", () => {
  it("shows a keystroke in the same turn, with the caret in place", async () => {
    const { page, input, type, versions } = await editor();
    type("AlXpha", 3);
    expect([input.value, input.selectionStart, page.text()]).toEqual(["AlXpha", 3, '"AlXpha"']);
    type("AlXYpha", 4);
    expect(await versions()).toEqual(["AlXYpha"]);
    expect([input.value, input.selectionStart, input.hasAttribute("error")]).toEqual(["AlXYpha", 4, false]);
  });

  it("fills an empty number from a select", async () => {
    const { ann } = await twoMembers();
    function Points() {
      const field = useField(useRow(useTeam(app).tables.issues, "a"), "points");
      return h(
        "select",
        field as object,
        ...["", "1", "2"].map((value) => h("option", { key: value }, value)),
      );
    }
    await ann.tables.issues.update("a", { points: undefined });
    const page = await render(h(TeamProvider<typeof schema>, { team: ann }, h(Points)));
    await until(() => expect(page.container.querySelector("select")).not.toBeNull());
    const select = page.container.querySelector("select")!;
    for (const [value, points] of [
      ["2", 2],
      ["", undefined],
    ] as const) {
      select.value = value;
      act(() => void select.dispatchEvent(new window.Event("change", { bubbles: true })));
      expect((await ann.tables.issues.get("a"))!.points).toBe(points);
    }
  });

  it("keeps the selection at its letters when a remote change arrives", async () => {
    const { input, type, remote } = await editor();
    type("Alpha!", 6);
    input.setSelectionRange(1, 3);
    await remote("New Alpha!");
    expect([input.value, input.selectionStart, input.selectionEnd]).toEqual(["New Alpha!", 5, 7]);
    await remote("New Alpha! And more");
    expect([input.selectionStart, input.selectionEnd]).toEqual([5, 7]);
  });

  it("keeps a space that the schema trims until the input is left", async () => {
    const { page, input, type, settled } = await editor();
    type("Alpha ");
    await settled();
    expect([input.value, page.text()]).toEqual(["Alpha ", '"Alpha"']);
    act(() => input.blur());
    expect(input.value).toBe("Alpha");
  });

  it("keeps a refused text locally, and for its own row only", async () => {
    const { page, view, input, type, versions } = await editor();
    type("");
    act(() => input.blur());
    expect([input.value, input.getAttribute("aria-invalid")]).toEqual(["", "true"]);
    expect([page.text(), await versions()]).toEqual(['"Alpha"A title is required', ["Alpha"]]);
    page.show(view("b"));
    expect([input.value, page.text()]).toEqual(["Beta", '"Beta"']);
  });

  it("stores no step of erasing a required text", async () => {
    const { ben, page, input, type, versions } = await editor();
    const before = (await ben.tables.issues.get("a"))!.$updated;
    // No pause may come between the keystrokes.
    vi.useFakeTimers({ toFake: ["Date"] });
    for (const text of ["Alph", "Alp", "Al", "A", ""]) type(text);
    vi.useRealTimers();
    expect([input.value, page.text()]).toEqual(["", '"Alpha"A title is required']);
    expect([await versions(), (await ben.tables.issues.get("a"))!.$updated]).toEqual([["Alpha"], before]);
  });

  it("takes back the steps that were written meanwhile, but not an edit before the input was left", async () => {
    const { input, type, versions } = await editor();
    type("Alp");
    act(() => input.blur());
    act(() => input.focus());
    type("A");
    expect(await versions()).toEqual(["A"]);
    type("");
    expect(await versions()).toEqual(["Alp"]);
    type("B");
    expect(await versions()).toEqual(["B"]);
  });

  it("makes a conflict of a value that arrived behind a refused text", async () => {
    const { input, type, remote, versions } = await editor();
    type("");
    await remote("Unseen");
    expect(input.value).toBe("");
    type("Mine");
    expect(await versions()).toEqual(["Mine", "Unseen"]);
  });

  it("leaves the text alone during a composition, and loses no remote value", async () => {
    const { input, fire, type, remote, versions } = await editor();
    fire("compositionstart");
    type("Alphaに", 6);
    await remote("Unseen");
    expect([input.value, input.selectionStart]).toEqual(["Alphaに", 6]);
    type("Alpha日本", 7);
    fire("compositionend");
    expect([input.value, await versions()]).toEqual(["Alpha日本", ["Alpha日本", "Unseen"]]);
    await remote("Later");
    expect(input.value).toBe("Later");
  });

  it("makes no conflict of the steps of a composition", async () => {
    const { fire, type, versions } = await editor();
    fire("compositionstart");
    for (const text of ["n", "に", "日"]) {
      type(text);
      expect(await versions()).toEqual([text]);
    }
  });

  it("writes numbers, and removes an optional field that is emptied", async () => {
    const { page, input, type } = await editor("points");
    type("1.50");
    expect([input.value, page.text()]).toEqual(["1.50", "1.5"]);
    type("");
    expect([input.value, page.text()]).toEqual(["", ""]);
  });

  it("says so if this device may not write", async () => {
    const { ann, ben, page, settled } = await editor();
    await ann.setRole("ben", "reader");
    await settled();
    page.show(
      h(TeamProvider<typeof schema>, { team: ben, key: "ben" }, h(Editor, { id: "a", name: "title" })),
    );
    await page.shows('"Alpha"');
    const input = page.container.querySelector("input")!;
    Reflect.set(Object.getPrototypeOf(input) as object, "value", "x", input);
    act(() => void input.dispatchEvent(new window.Event("input", { bubbles: true })));
    expect(page.text()).toMatch(/^"Alpha"this device may only read/);
  });
});
