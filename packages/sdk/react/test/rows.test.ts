import { LatticeError, type Live, type RowOf, type Snapshot } from "@lattice/app";
import { useLive, useRow, useRows, useSnapshot } from "@lattice/react";
import {
  act,
  createElement as h,
  memo,
  startTransition,
  Suspense,
  useEffect,
  useState,
  type ReactNode,
} from "react";
import { describe, expect, it, vi } from "vitest";
import { Boundary, render, twoMembers, usePage, type app } from "./page.ts";

usePage();

type Issue = RowOf<typeof app, "issues">;

const guarded = (child: ReactNode) => h(Boundary, null, h(Suspense, { fallback: "loading" }, child));
const titlesOf = (rows: readonly Issue[]): string => rows.map(({ title }) => title).join();

/** Takes `loadMs` to load, and is unloaded 5 s after its last subscriber, as queries are. */
function slowLive(value: string, loadMs: number) {
  const waiting: Snapshot<string> = { value: "", isReady: false, error: undefined };
  const state = { snapshot: waiting, subscriberCount: 0, loadCount: 0 };
  let loading: Promise<string> | undefined;
  let unload: ReturnType<typeof setTimeout> | undefined;
  const live: Live<string> = {
    getSnapshot: () => state.snapshot,
    subscribe() {
      state.subscriberCount += 1;
      clearTimeout(unload);
      return () => {
        if (--state.subscriberCount === 0)
          unload = setTimeout(() => {
            state.snapshot = waiting;
            loading = undefined;
          }, 5_000);
      };
    },
    ready: () =>
      (loading ??= new Promise((resolve) => {
        const stop = live.subscribe(() => undefined);
        state.loadCount += 1;
        setTimeout(() => {
          state.snapshot = { value, isReady: true, error: undefined };
          stop();
          resolve(value);
        }, loadMs);
      })),
  };
  return { live, state };
}

describe("useLive", () => {
  it("keeps what has loaded while a first mount waits for more, and lets go of it afterwards", async () => {
    const page = await render(null);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const first = slowLive("one", 8_000);
    const second = slowLive("two", 8_000);
    page.show(guarded(h(() => `${useLive(first.live)} ${useLive(second.live)}`)));
    expect(page.text()).toBe("loading");
    for (let seconds = 0; seconds < 18; seconds++) await act(() => vi.advanceTimersByTimeAsync(1_000));
    expect(page.text()).toBe("one two");
    page.show(null);
    expect([first.state, second.state]).toMatchObject(Array(2).fill({ loadCount: 1, subscriberCount: 0 }));
  });

  it("throws an error to a boundary, which useSnapshot does not", async () => {
    const { live, state } = slowLive("", 0);
    state.snapshot = { ...state.snapshot, error: new LatticeError("closed", "it is closed") };
    const page = await render(
      [guarded(h(() => useLive(live))), h(() => `; ${useSnapshot(live).error?.code}`)].map((each, key) =>
        h(Suspense, { key }, each),
      ),
    );
    expect(page.text()).toBe("caught: it is closed; closed");
  });
});

describe("useSnapshot", () => {
  it("does not suspend, and has the rows that fail the schema", async () => {
    const { ann } = await twoMembers();
    await ann.store.client.write({ changes: [{ kind: 1, table: "issues", id: "c", fields: '{"title":7}' }] });
    const Counts = () => {
      const { isReady, value, invalid } = useSnapshot(ann.tables.issues.query());
      return `${isReady} ${value.length} ${invalid.map(({ id }) => id).join()}`;
    };
    const page = await render(h(Counts));
    expect(page.text()).toBe("false 0 ");
    await page.shows("true 2 c");
  });
});

describe("useRows", () => {
  it("renders only the row that has changed", async () => {
    const { ann, ben, settled } = await twoMembers();
    const rendered = new Set<string>();
    const Line = memo(({ issue }: { issue: Issue }) => {
      rendered.add(issue.id);
      return issue.title;
    });
    const List = () =>
      useRows(ann.tables.issues, { orderBy: "id" }).map((issue) => h(Line, { key: issue.id, issue }));
    const page = await render(guarded(h(List)));
    expect(page.text()).toBe("loading");
    await page.shows("AlphaBeta");
    await settled();
    rendered.clear();
    act(() => void ann.tables.issues.update("a", { title: "Own" }));
    expect(page.text()).toBe("OwnBeta");
    await settled();
    expect([...rendered]).toEqual(["a"]);
    rendered.clear();
    await ben.tables.issues.update("b", { title: "Remote" });
    await settled();
    expect([page.text(), [...rendered]]).toEqual(["OwnRemote", ["b"]]);
  });

  it("takes an inline filter without new subscriptions, and without a new array for equal rows", async () => {
    const { ann, ben, settled } = await twoMembers();
    const { issues } = ann.tables;
    const watch = vi.spyOn(issues.query({ limit: 1 }), "watch");
    const List = ({ part }: { part: string }) => {
      const rows = useRows(issues, { limit: 1, filter: ({ title }) => title.includes(part) });
      const [, setCopy] = useState<object>();
      // This would loop if each render had a new array.
      useEffect(() => setCopy([...rows]), [rows]);
      return titlesOf(rows);
    };
    const page = await render(guarded(h(List, { part: "a" })));
    await page.shows("Alpha");
    watch.mockClear();
    page.show(guarded(h(List, { part: "B" })));
    expect(page.text()).toBe("Beta");
    await ben.tables.issues.update("b", { title: "Better" });
    await settled();
    expect(page.text()).toBe("Better");
    expect(watch).not.toHaveBeenCalled();
  });

  it.each([
    ["at once", (change: () => void) => change()],
    ["in a transition", startTransition],
  ])("keeps the previous rows current while a query that changed %s loads", async (_, run) => {
    const { ann } = await twoMembers();
    let choose: (status: Issue["status"]) => void;
    const List = () => {
      const [status, setStatus] = useState<Issue["status"]>("todo");
      choose = setStatus;
      return `${status}: ${titlesOf(useRows(ann.tables.issues, { where: { status } }))}`;
    };
    const page = await render(guarded(h(List)));
    await page.shows("todo: Alpha");
    act(() => run(() => choose("done")));
    expect(page.text()).toBe("done: Alpha");
    act(() => void ann.tables.issues.update("a", { title: "Edited" }));
    expect(page.text()).toBe("done: Edited");
    await page.shows("done: Beta");
  });
});

describe("useRow", () => {
  it("never shows the row of another id", async () => {
    const { ann } = await twoMembers();
    const pairs = new Set<string>();
    const One = ({ id }: { id?: string }) => {
      const text = `${id}=${useRow(ann.tables.issues, id)?.title}`;
      pairs.add(text);
      return text;
    };
    const page = await render(guarded(h(One)));
    const wanted = { a: "a=Alpha", b: "b=Beta", c: "c=undefined" };
    for (const [id, text] of Object.entries(wanted)) {
      page.show(guarded(h(One, { id })));
      await page.shows(text);
    }
    expect([...pairs]).toEqual(["undefined=undefined", ...Object.values(wanted)]);
  });
});
