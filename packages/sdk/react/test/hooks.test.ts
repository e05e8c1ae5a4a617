/** The hooks over values that the test controls, so that each order of events can be chosen. */
import {
  LatticeError,
  type OpenText,
  type RichText,
  type StoredFile,
  type Table,
  type Team,
} from "@lattice/app";
import {
  TeamProvider,
  useField,
  useFileUrl,
  useLive,
  usePresence,
  useRow,
  useRows,
  useText,
  type FieldProps,
} from "@lattice/react";
import { act, createElement as h, Fragment, Suspense, type ReactNode } from "react";
import { describe, expect, it, vi } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { Boundary, liveOf, nextTurn, render, usePage } from "./page.ts";

usePage();

const useFakeTimers = () => vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });

/** `seen` has the result of each render, and `errors` the codes that the provider has heard. */
async function hookOf<Input, Result>(use: (input: Input) => Result, first: NoInfer<Input>) {
  const seen: Result[] = [];
  const errors: string[] = [];
  const team = partOf<Team>({ id: "team", onError: () => () => {} });
  const Probe = ({ input }: { input: Input }) => seen.push(use(input)) && "shown";
  const view = (child: ReactNode) =>
    h(
      TeamProvider,
      { team, onError: ({ code }) => errors.push(code) },
      h(Boundary, null, h(Suspense, { fallback: "loading" }, child)),
    );
  const page = await render(view(h(Probe, { input: first })));
  const give = (input: Input): Result[] => {
    const count = seen.length;
    page.show(view(h(Probe, { input })));
    return [...new Set(seen.slice(count))];
  };
  return { ...page, errors, give, now: () => seen.at(-1)!, unmount: () => page.show(view(null)) };
}

describe("useRows", () => {
  function tableOf(name: string) {
    const lives = [liveOf([`${name} 0`, "same"]), liveOf([`${name} 1`], false)];
    const query = ({ limit = 0, filter }: { limit?: number; filter?: unknown }) =>
      filter === undefined ? lives[limit] : { ...lives[limit], watch: () => expect.unreachable() };
    return { lives, table: partOf<Table<{}>>({ query, row: (id: string) => lives[Number(id)] }) };
  }
  const use = ([table, limit]: [Table<{}>, number]) =>
    useRows(table, limit === 0 ? { filter: () => true } : { limit });

  it("never shows the rows of the previous table", async () => {
    const issues = tableOf("issue");
    const notes = tableOf("note");
    const hook = await hookOf(use, [issues.table, 0]);
    expect([hook.give([notes.table, 1]), hook.text()]).toEqual([[], "loading"]);
    notes.lives[1]!.set({});
    await nextTurn();
    expect(hook.now()).toEqual(["note 1"]);
  });

  it.each([
    [{}, ["issue 1"], "shown"],
    [
      { isReady: false, error: new LatticeError("invalid-argument", "bad query") },
      ["edited"],
      "caught: bad query",
    ],
  ])("shows the previous query of its table until the new one ends with %o", async (end, rows, text) => {
    const { table, lives } = tableOf("issue");
    const hook = await hookOf(use, [table, 0]);
    expect(hook.give([table, 1])).toEqual([["issue 0", "same"]]);
    lives[0]!.set({ value: ["edited"] });
    expect(hook.now()).toEqual(["edited"]);
    lives[1]!.set(end);
    expect([hook.now(), hook.text()]).toEqual([rows, text]);
  });

  it("returns a new array only if a row differs", async () => {
    const { table, lives } = tableOf("issue");
    const hook = await hookOf(use, [table, 0]);
    const results = [
      ["issue 0", "same"],
      ["other", "same"],
      ["other", "same", "more"],
    ].map((value) => {
      const before = hook.now();
      lives[0]!.set({ value });
      return hook.now() === before;
    });
    expect(results).toEqual([true, false, false]);
  });

  it("useRow reads nothing without an id", async () => {
    const { table, lives } = tableOf("issue");
    const hook = await hookOf((id: string | null | undefined) => useRow(table, id), "0");
    expect([hook.now(), hook.give(null), hook.give(undefined)]).toEqual([
      lives[0]!.getSnapshot().value,
      [undefined],
      [undefined],
    ]);
  });
});

it("useLive holds a value that it has waited for until a second after the last wait", async () => {
  const lives = [liveOf("a", false), liveOf("b", false), liveOf("c", false)];
  const page = await render(null);
  useFakeTimers();
  const show = (...some: number[]) =>
    page.show(
      some.map((key) =>
        h(
          Suspense,
          { key },
          h(() => useLive(lives[key]!)),
        ),
      ),
    );
  const heldAfter = async (ms: number) => {
    await nextTurn();
    page.show(null);
    vi.advanceTimersByTime(ms);
    return lives.map(({ listeners }) => listeners.size).join("");
  };
  show(0, 1);
  lives[0]!.set({});
  expect(await heldAfter(5_000)).toBe("110");
  lives[1]!.set({});
  expect(await heldAfter(999)).toBe("110");
  show(2);
  expect(await heldAfter(5_000)).toBe("111");
  lives[2]!.set({});
  expect(await heldAfter(1_000)).toBe("000");
});

describe("useField", () => {
  /** The schema takes what `accepts` does. Each state of the row notes its own writes. */
  async function fieldOf(first: unknown, accepts: (value: unknown) => boolean = (value) => value !== "bad") {
    const writes: unknown[][] = [];
    const $check = ({ text: value }: { text: unknown }) =>
      accepts(value) ? undefined : `refused ${JSON.stringify(value)}`;
    const rowOf = (text: unknown, id = "a") => ({
      ...{ id, text: text as string, $check, $endTyping: () => undefined },
      $type: (patch: { text: unknown }) => $check(patch) ?? void writes.push([text, patch.text]),
    });
    const hook = await hookOf(
      (row: ReturnType<typeof rowOf> | undefined) => useField(row, "text"),
      rowOf(first),
    );
    const input = {
      value: "",
      selectionStart: 0,
      selectionEnd: 0,
      selectionDirection: "backward",
      setSelectionRange: vi.fn<() => void>(),
    };
    const event = (value: string, type = "text") => ({
      currentTarget: partOf<Parameters<FieldProps["onChange"]>[0]["currentTarget"]>(
        Object.assign(input, { value, type }),
      ),
    });
    const run = (steps: string) => {
      for (const [verb, text = ""] of steps.split(", ").map((step) => step.split(" "))) {
        const field = hook.now();
        const actions: Record<string, () => unknown> = {
          ...{
            type: () => field.onChange(event(text)),
            focus: () => field.onFocus(event(text)),
            blur: field.onBlur,
          },
          ...{
            compose: () => field.onCompositionStart(event(text)),
            end: field.onCompositionEnd,
            other: () => hook.give(rowOf(text, "b")),
          },
        };
        act(() => void (actions[verb!] ?? (() => hook.give(rowOf(text))))());
      }
    };
    return { ...hook, writes, input, event, run, rowOf };
  }

  // prettier-ignore
  it.each([
    ["a draft ends when the row changes", "type b, row c", "c", undefined, "a→b"],
    ["a draft stays while the row does not", "type b, row a", "b", undefined, "a→b"],
    ["a draft ends with the focus", "type b, blur", "a", undefined, "a→b"],
    ["a draft belongs to its row", "type bad, other a", "a", undefined, ""],
    ["a refused text stays", "type bad, row c", "bad", 'refused "bad"', ""],
    ["its correction writes through the row that was seen", "type bad, row c, type d, type e", "e", undefined, "a→d c→e"],
    ["it outlasts the focus", "type bad, blur", "bad", 'refused "bad"', ""],
    ["but then gives way to a change", "type bad, blur, row c", "c", undefined, ""],
    ["a composition holds its text", "compose a, row c", "a", undefined, ""],
    ["and writes through the row that was seen", "compose a, type b, row c, type d", "d", undefined, "a→b a→d"],
    ["its end lets changes in", "compose a, type b, end, type d, row c", "c", undefined, "a→b a→d"],
    ["at once", "compose a, type b, row c, end", "c", undefined, "a→b"],
    ["unless its text is refused", "compose a, type bad, end, row c", "bad", 'refused "bad"', ""],
    ["it keeps an earlier error and row", "type bad, row c, compose bad", "bad", 'refused "bad"', ""],
    ["it ends with the focus", "compose a, type bad, blur, type d, row c", "c", undefined, "a→d"],
    ["without a draft, these events do nothing", "blur, end", "a", undefined, ""],
  ])("%s", async (_, steps, value, error, written) => {
    const { run, now, writes } = await fieldOf("a");
    run(steps);
    expect([now().value, now().error, now()["aria-invalid"]]).toEqual([value, error, error !== undefined]);
    expect(writes.map((write) => write.join("→")).join(" ")).toBe(written);
  });

  it.each<[unknown, string, string, unknown[], unknown]>([
    ["a", "text", "1", [1, "1"], "1"],
    [0, "text", "1", [1, "1"], 1],
    [undefined, "number", "1", [1, "1"], 1],
    [null, "range", "1", [1, "1"], 1],
    ["a", "number", "1", ["1"], "1"],
    [0, "text", " ", [0, " "], " "],
    [0, "text", "x", [NaN, "x"], "x"],
    ["a", "text", "", ["", undefined], ""],
    ["a", "text", "", [null], null],
  ])(
    "over %o, an input of type %s takes %o as the best of %o",
    async (first, type, typed, accepted, written) => {
      const { now, event, writes } = await fieldOf(first, (value) => accepted.includes(value));
      expect(now().value).toBe(String(first ?? ""));
      act(() => now().onChange(event(typed, type)));
      expect(writes).toEqual([[first, written]]);
    },
  );

  it("shows the error of a write that is refused at once, and writes nothing without a row", async () => {
    const { run, now, give, rowOf } = await fieldOf("a");
    give({ ...rowOf("a"), $type: () => expect.unreachable("read only") });
    run("type b");
    expect([now().error, Object.keys(now()).includes("error")]).toEqual([
      expect.stringContaining("read only"),
      false,
    ]);
    expect(give(undefined).at(-1)!.value).toBe("");
    run("type c");
    expect([now().value, now().error]).toEqual(["c", undefined]);
  });

  it.each([
    ["a[bc]d", "xa[bc]d"],
    ["a[bc]d", "a[bc]dx"],
    ["ab[]cd", "ab[]xcd"],
    ["a[bc]d", "a[xyz]d"],
    ["ab[cd]ef", "ax[]f"],
    ["ab[c]de", "aw[x]yze"],
    ["aa[a]", "aa[]"],
    ["[a]a", "[a]aa"],
    ["ab[ab]", "ab[ab]ab"],
    ["xab[c]", "ab[c]"],
    ["a[b]", "xya[b]"],
  ])("moves the selection of %s to %s", async (from, to) => {
    const plain = (text: string) => text.replaceAll(/[[\]]/g, "");
    const range = (text: string) => [text.indexOf("["), text.indexOf("]") - 1];
    const { run, input } = await fieldOf(plain(from));
    [input.selectionStart, input.selectionEnd] = range(from) as [number, number];
    run(`focus ${plain(from)}, row ${plain(from)}, row ${plain(to)}, blur, row ignored`);
    expect(input.setSelectionRange.mock.calls).toEqual([[...range(to), "backward"]]);
  });
});

describe("useText", () => {
  function textOf() {
    const opening = Promise.withResolvers<OpenText>();
    const close = vi.fn<() => Promise<void>>(() => Promise.reject(new Error("not saved")));
    const text = partOf<OpenText>({ close });
    const field: RichText = partOf({ open: () => opening.promise });
    return { ...opening, text, close, field };
  }

  it("shows only the text of its present field, and closes each that it has opened", async () => {
    const slow = textOf();
    const quick = textOf();
    const hook = await hookOf(useText, slow.field);
    hook.give(quick.field);
    for (const each of [quick, slow]) each.resolve(each.text);
    await nextTurn();
    expect([hook.now() === quick.text, slow.close.mock.calls.length, quick.close.mock.calls.length]).toEqual([
      true,
      2,
      0,
    ]);
    expect([hook.give(undefined), hook.give(quick.field)]).toEqual([[undefined], [undefined]]);
    await nextTurn();
    expect(quick.close).toHaveBeenCalledOnce();
  });

  it("reports a failure once, unless its field is gone or its team is closed", async () => {
    const hook = await hookOf(useText, undefined);
    for (const [code, isWanted] of [
      ["corrupt", true],
      ["not-found", false],
      ["closed", true],
    ] as const) {
      const { field, reject } = textOf();
      hook.give(field);
      if (!isWanted) hook.give(undefined);
      reject(new LatticeError(code, "it failed"));
      await nextTurn();
    }
    expect(hook.errors).toEqual(["corrupt"]);
  });
});

describe("useFileUrl", () => {
  const fileOf = (hash: string, blob: StoredFile["blob"], type = "") =>
    partOf<StoredFile>({ hash, type, blob });

  it("asks again after pauses that double up to eight seconds, until it unmounts", async () => {
    const hook = await hookOf(useFileUrl, undefined);
    useFakeTimers();
    const blob = vi.fn<StoredFile["blob"]>().mockRejectedValue(new LatticeError("unavailable", "offline"));
    hook.give(fileOf("a", blob));
    const counts: number[] = [];
    for (const ms of [999, 1, 2_000, 4_000, 8_000, 8_000])
      counts.push(await vi.advanceTimersByTimeAsync(ms).then(() => blob.mock.calls.length));
    hook.unmount();
    expect([counts, vi.getTimerCount(), hook.errors]).toEqual([[1, 2, 3, 4, 5, 6], 0, []]);
  });

  it("shows no URL of another file, and ignores a file that it has left", async () => {
    const hook = await hookOf(useFileUrl, undefined);
    useFakeTimers();
    const create = vi.spyOn(URL, "createObjectURL");
    const revoke = vi.spyOn(URL, "revokeObjectURL");
    const content = async () => new Blob([]);
    const aborted: StoredFile["blob"] = ({ signal } = {}) =>
      new Promise((_, reject) => signal!.addEventListener("abort", () => reject(new Error("aborted"))));
    for (const file of [fileOf("left", content), fileOf("aborted", aborted), fileOf("a", content)])
      hook.give(file);
    await nextTurn();
    const url = hook.now();
    expect([create.mock.results.map(({ value }) => value), hook.give(fileOf("a", content))]).toEqual([
      [url],
      [url],
    ]);
    expect([hook.give(fileOf("a", aborted, "image/png")), hook.give(fileOf("a", aborted))]).toEqual([
      [undefined],
      [undefined],
    ]);
    hook.give(fileOf("b", () => Promise.reject(new LatticeError("corrupt", "wrong size"))));
    await vi.advanceTimersByTimeAsync(30_000);
    expect([revoke.mock.calls, hook.errors]).toEqual([[[url]], ["corrupt"]]);
  });
});

it("usePresence sets the latest state of the mounted components, and only a changed one", async () => {
  const states: unknown[] = [];
  const team = {
    presence: liveOf("others"),
    setPresence: (state: { at: string } | undefined) => states.push(state?.at),
  };
  const Viewer = ({ at }: { at: string }) => usePresence(team, at === "" ? undefined : { at });
  const page = await render(null);
  const statesAfter = async (...all: string[]) => {
    page.show(
      h(
        Fragment,
        null,
        all.map((at, key) => h(Viewer, { key, at })),
      ),
    );
    await nextTurn();
    return [...new Set(states.splice(0))];
  };
  expect([await statesAfter(""), page.text()]).toEqual([[], "others"]);
  for (const [all, set] of [
    ["abc", ["a", "b", "c"]],
    ["abc", []],
    ["abd", ["d"]],
    ["ab", ["b"]],
    ["", [undefined]],
  ] as const)
    expect(await statesAfter(...all)).toEqual(set);
});
