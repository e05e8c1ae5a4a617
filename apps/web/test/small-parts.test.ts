import fc from "fast-check";
import { daemon } from "@lattice/proto";
import { describe, expect, it } from "vitest";
import { advice, LatticeError, reason } from "@lattice/model/errors";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { problemText } from "../src/connection/call-problem.ts";
import { RUN_COUNT_MAX, withEntries } from "../src/log/entry-run.ts";
import type { LogEntry } from "../src/log/log-messages.ts";
import { parseRoute, STORE_VIEWS, storePath } from "../src/routing/route.ts";
import { listTitle, rootsText } from "../src/stores/store-nouns.ts";
import { storeTitle, storeTree } from "../src/stores/store-tree.ts";
import { areAllBack, withPlainError } from "../src/stores/sync-failures.ts";
import { initialOf } from "../src/text/initial.ts";
import { countOf, countText, sizeText } from "../src/text/numbers.ts";
import { shownText } from "../src/text/shown-text.ts";
import { agoText, durationText, timeText } from "../src/text/times.ts";
import { withoutMiddle } from "../src/text/without-middle.ts";

it("takes the first letter or digit of a name as its initial", () => {
  expect(["ann", " (émile)", "ßa", "3b78", "😀"].map(initialOf)).toEqual(["A", "É", "S", "3", "?"]);
});

it("calls encrypted roots teams, and does not count their children", () => {
  const team = daemon.Store.create({ encrypted: true });
  const plain = daemon.Store.create();
  const data = { ...team, parentId: Uint8Array.of(1) };
  expect([[], [team, data], [plain], [plain, team]].map(listTitle)).toEqual([
    "Teams",
    "Teams",
    "Stores",
    "Teams and stores",
  ]);
  expect(rootsText([plain, team, data, team])).toBe("2 teams and 1 store");
});

it("keeps both ends of a long id", () => {
  const ids = ["r00000001a41f09c2d77e3", "a41f09c2d77e3000000002", "short"];
  expect(ids.map((id) => withoutMiddle(id, { start: 9, end: 8 }))).toEqual([
    "r00000001…9c2d77e3",
    "a41f09c2d…00000002",
    "short",
  ]);
});

describe("routes", () => {
  it("reads the path of any view and item", () => {
    const item = fc.option(fc.string({ minLength: 1, unit: "grapheme" }), { nil: undefined });
    fc.assert(
      fc.property(fc.constantFrom(...STORE_VIEWS), item, (view, name) => {
        expect(parseRoute(storePath("ab12", view, name))).toEqual({
          page: "store",
          store: "ab12",
          view,
          item: name,
        });
      }),
    );
  });

  it("opens a store on its data", () => {
    expect(parseRoute("/stores/ab12")).toMatchObject({ page: "store", view: "data" });
  });

  it("leaves empty parameters out", () => {
    expect(storePath("ab", "data", undefined, { q: "a&b", folder: "" })).toBe("/stores/ab/data?q=a%26b");
  });

  it.each(["/x", "/stores/zz", "/stores/ab/x", "/stores/ab/data/%", "/stores/ab/data/1/2", "/cluster/x"])(
    "knows no page %s",
    (path) => {
      expect(parseRoute(path).page).toBe("nowhere");
    },
  );
});

describe("stores", () => {
  const store = (id: number, parent?: number, name = ""): daemon.Store =>
    daemon.Store.create({
      id: Uint8Array.of(id),
      name,
      parentId: parent === undefined ? new Uint8Array(0) : Uint8Array.of(parent),
    });

  it("are listed below their parents, and as roots if those are missing", () => {
    const lines = storeTree([store(1), store(2), store(3, 1), store(4, 3), store(5, 9)]);
    expect(lines.map(({ id, depth }) => `${id} ${depth}`)).toEqual(["01 0", "03 1", "04 2", "02 0", "05 0"]);
  });

  it("are shown by name, or by id", () => {
    expect(storeTitle(store(1, undefined, "notes"))).toBe("notes");
    expect(storeTitle(store(0xab))).toBe("ab");
  });
});

describe("the end of a log", () => {
  const entry = (place: number, turn = 0): LogEntry => ({
    content: new Uint8Array(0),
    timeMs: 0n,
    author: new Uint8Array(0),
    hash: new Uint8Array(0),
    // The end of a cursor differs between reads.
    cursor: Uint8Array.of(place >> 16, (place >> 8) & 255, place & 255, ...new Uint8Array(45), turn),
  });
  const places = (run: readonly LogEntry[]): number[] =>
    run.map(({ cursor }) => cursor[0]! * 65536 + cursor[1]! * 256 + cursor[2]!);

  it("is sorted and without duplicates, in whichever order entries arrive", () => {
    fc.assert(
      fc.property(fc.array(fc.array(fc.nat(100))), (batches) => {
        const run = batches.reduce<readonly LogEntry[]>(
          (all, batch) => withEntries(all, batch.map(entry)),
          [],
        );
        expect(places(run)).toEqual([...new Set(batches.flat())].sort((a, b) => a - b));
      }),
    );
  });

  it("drops the oldest entries", () => {
    const run = withEntries(
      [],
      Array.from({ length: RUN_COUNT_MAX + 5 }, (_, at) => entry(at)),
    );
    expect(run).toHaveLength(RUN_COUNT_MAX);
    expect(places(run)[0]).toBe(5);
  });
});

describe("functions for text", () => {
  it("format times and durations", () => {
    expect(timeText(0)).toBe("");
    expect(timeText(new Date(2026, 0, 2, 3, 4, 5).getTime())).toBe("2026-01-02 03:04:05");
    expect(durationText(59_999)).toBe("59 s");
    expect(durationText(26 * 3_600_000)).toBe("1 day");
    expect(agoText(0, 5)).toBe("never");
    expect(agoText(1_000, 91_000)).toBe("1 min ago");
    expect(agoText(91_000, 1_000)).toBe("in 1 min");
    expect(hlcToMs((1234n << 16n) + 9n)).toBe(1234);
  });

  it("format counts and sizes", () => {
    expect(countText(1234567n)).toBe("1\u202f234\u202f567");
    expect(countOf(1, "entry", "entries")).toBe("1 entry");
    expect(countOf(0, "key")).toBe("0 keys");
    expect(sizeText(1023)).toBe("1023 B");
    expect(sizeText(1536)).toBe("1.5 KiB");
  });

  it("make hidden characters visible, and change nothing else", () => {
    expect(shownText("a\u202eb\u0007c\u200b")).toBe("a\\u202eb\\u0007c\\u200b");
    expect(shownText("Ада 👩‍🌾 größer")).toBe("Ада 👩‍🌾 größer");
  });
});

it("the page words advice for its own users", () => {
  const text = reason`nobody knows yet: ${advice("sync", "sync it")}, or ${advice("force", "force it")}`;
  expect(problemText(new LatticeError("failed-precondition", text))).toBe(
    "nobody knows yet: sync it, or select the checkbox to continue anyway",
  );
});

it("leaves multiaddresses out of errors", () => {
  const text =
    "no answer (/ip4/10.0.0.2/tcp/1, relay); no route (relay, /dns4/a.example/tcp/1); retry (twice)";
  expect(problemText(new LatticeError("unavailable", text))).toBe("no answer; no route; retry (twice)");
});

it("ends a failed sync only when an unreachable member is connected again", () => {
  const peer = Uint8Array.of(1);
  const away = daemon.PeerSync.create({ peer, error: "the peer is unreachable: no answer (/ip6/::1/tcp/1)" });
  const slow = daemon.PeerSync.create({ peer, error: "the peer did not answer in time" });
  expect([away, slow].map((each) => withPlainError(each).error)).toEqual(["it is unreachable", slow.error]);
  expect(areAllBack([away], [daemon.Peer.create({ peer })])).toBe(false);
  expect(areAllBack([away], [daemon.Peer.create({ peer, live: true })])).toBe(true);
  expect(areAllBack([slow], [daemon.Peer.create({ peer, live: true })])).toBe(false);
});
