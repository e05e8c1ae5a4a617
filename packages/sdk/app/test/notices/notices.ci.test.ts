/** `team.notify` and `team.onNotice` between the members of a team. */
import { LatticeError } from "@lattice/model";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, table, type Notice, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { titles, valueWhen, watched } from "../tracker.ts";

const app = defineApp({ tables: { tasks: table({ title: z.string() }) }, window: "30d", account: {} });

function heardBy(team: Pick<Team, "onNotice">): Notice[] {
  const heard: Notice[] = [];
  team.onNotice((notice) => heard.push(notice));
  return heard;
}

async function annAndBen() {
  const team = await inMemory(app, "ann", "ben");
  onTestFinished(team.close);
  const [ann, ben] = team.members;
  return { ...team, ann, ben };
}

describe("team.notify", () => {
  it("reaches each device of its recipients once, except the sending one, and nobody else", async () => {
    await using team = await inMemory(
      app,
      "ann",
      "ben",
      { name: "cid", role: "reader" },
      { name: "phone", deviceOf: "ann" },
    );
    const [ann, ben, cid] = team.members;
    const heard = team.members.map(heardBy);
    const person = await ben.me.ready();
    const text = { title: "Training moved", body: "Now at seven", url: "/events/7?x=1#top", tag: "7" };

    await ann.notify([person, person.id, "ben"], text);
    await ann.notify([await ann.me.ready(), "cid"], { title: "second" });
    await ann.notify([], { title: "for nobody" });
    await team.settled();

    expect(heard.map(titles)).toEqual([[], ["Training moved"], ["second"], ["second"]]);
    const { id, key } = await ann.me.ready();
    const from = { id, key, name: "ann", device: "ann" };
    expect(heard[1]).toEqual([
      {
        ...text,
        id: expect.stringMatching(/^[\da-f]{32}$/),
        from: { ...from, isMe: false },
        written: expect.any(Date),
      },
    ]);
    expect(heard[3]).toStrictEqual([{ ...heard[2]![0], from: { ...from, isMe: true } }]);
    await expect(cid.notify(["ann"], text)).rejects.toMatchObject({ code: "permission-denied" });
  });

  it("follows writes that nobody has awaited, waits offline, and counts for confirmed", async () => {
    const { ann, ben, part, join } = await annAndBen();
    const tasks = await watched(ben.tables.tasks.query({ orderBy: "title" }));
    const seen: [string, string[]][] = [];
    ben.onNotice(({ title }) => seen.push([title, titles(tasks.now())]));
    await ann.tables.tasks.insert({ id: "a", title: "" });
    await watched(ann.tables.tasks.query());

    // The second keystroke is held back as typing.
    for (const title of ["t", "typed"]) void ann.tables.tasks.update("a", { title });
    void ann.notify(["ben"], { title: "online" });
    await until(() => expect(seen).toEqual([["online", ["typed"]]]));

    part(ann);
    void ann.transaction(() => {
      void ann.notify(["ben"], { title: "offline" });
      void ann.tables.tasks.insert({ title: "later" });
    });
    await ann.flush();
    await join();
    expect(seen[1]).toEqual(["offline", ["later", "typed"]]);

    part(ann);
    void ann.notify(["ben"], { title: "alone" });
    await valueWhen(ann.status, ({ isSaved }) => !isSaved);
    const confirmed = ann.confirmed().then(async () => (await ann.tablesStore.status()).unconfirmedCount);
    await join();
    expect(await confirmed).toBe(0);
    expect(seen.map(([title]) => title)).toEqual(["online", "offline", "alone"]);
  });

  it("changes nothing that an app shows", async () => {
    const { ann, ben, settled } = await annAndBen();
    await ann.tables.tasks.insert({ title: "only" });
    await settled();
    const tasks = await watched(ben.tables.tasks.query());
    const lives = [ben.activity(), ben.tables.tasks.unread(), ann.history];
    const shown = await Promise.all(lives.map((live) => watched<unknown, never>(live as never)));
    const before = JSON.stringify(shown.map(({ now }) => now()));
    const feed = ben.tables.tasks.changes({ follow: true })[Symbol.asyncIterator]();
    await feed.next();

    await ann.notify(["ben"], { title: "hello" });
    await settled();

    expect(JSON.stringify(shown.map(({ now }) => now()))).toBe(before);
    expect(tasks.seen).toEqual([]);
    expect(await ann.undo()).toBe(true);
    expect((await feed.next()).value).toMatchObject({
      added: [],
      deleted: [expect.anything()],
      isReset: false,
    });
    await feed.return?.();
    expect(await ann.undo()).toBe(false);
  });

  it("skips a person who was removed, who neither hears nor sends any more", async () => {
    await using team = await inMemory(app, "ann", "ben", "cid");
    const [ann, ben, cid] = team.members;
    const heard = team.members.map(heardBy);
    const former = await ben.me.ready();
    team.part(ben);
    await ben.notify(["cid"], { title: "beyond the cut" });
    await ann.remove(former, { force: true });
    await ann.notify([former, "ben", "cid"], { title: "still sent" });
    await team.join();

    expect(heard.map(titles)).toEqual([[], [], ["still sent"]]);
    expect(await cid.tablesStore.operations.notify({ to: ["ben"], title: "x" })).toMatchObject({
      id: "",
      warnings: [{ text: "ben has no device in the team, and gets no notice" }],
    });
    await valueWhen(ben.me, ({ role }) => role === undefined);
    await expect(ben.notify(["cid"], { title: "x" })).rejects.toMatchObject({ code: "permission-denied" });
  });

  it("refuses wrong arguments with one line, and sends nothing then", async () => {
    const { ann, ben, settled } = await annAndBen();
    const heard = heardBy(ben);
    const title = "x";
    const people = "notify needs an array of people, or of their ids or names";
    const cases: [unknown, unknown, string][] = [
      ["ben", { title }, people],
      [[undefined], { title }, people],
      [[{ name: "ben" }], { title }, people],
      [["ben", "bem"], { title }, 'cannot notify "bem": no such member; did you mean "ben"?'],
      [["ben"], "hello", "notify needs an object with options such as { title }, not a string"],
      [["ben"], { body: title }, "notify: title must be a string, not undefined"],
      [["ben"], { title, body: 7 }, "notify: body must be a string, not a number"],
      [["ben"], { title, text: "y" }, 'team.notify has no option "text"; it has title, body, url, tag'],
      [["ben"], { title: " " }, "a notice needs a title"],
      [["ben"], { title, body: "x".repeat(3000) }, "shorten its body"],
      [[], { title, url: "https://example.com/" }, "the url of a notice must stay in the app"],
    ];
    for (const [to, text, line] of cases)
      await expect(ann.notify(to as never, text as never)).rejects.toThrow(line);
    expect(() => ann.onNotice("toast" as never)).toThrow("onNotice: the listener must be a function");
    await settled();
    expect(heard).toEqual([]);
    expect((await ann.status.ready()).isSaved).toBe(true);

    await ann.close();
    await expect(ann.notify(["ben"], { title })).rejects.toMatchObject({ code: "closed" });
  });
});

describe("team.onNotice", () => {
  it("gives earlier notices only to the first listener, and survives listeners that throw", async () => {
    const { ann, ben, settled } = await annAndBen();
    const logged = vi.spyOn(console, "error").mockImplementation(() => undefined);
    onTestFinished(() => logged.mockRestore());
    const send = async (title: string): Promise<void> => {
      await ann.notify(["ben"], { title });
      await settled();
    };
    const first: Notice[] = [];
    await send("before");

    // React's strict mode adds each listener twice in this way.
    ben.onNotice(() => undefined)();
    const stop = ben.onNotice((notice) => first.push(notice));
    await settled();
    ben.onNotice(() => {
      throw new Error("thrown");
    });
    ben.onNotice(() => Promise.reject(new Error("rejected")));
    const later = heardBy(ben);
    await send("both");
    stop();
    await send("last");

    expect([first, later].map(titles)).toEqual([
      ["before", "both"],
      ["both", "last"],
    ]);
    expect(logged.mock.calls.map(([error]) => (error as Error).message)).toEqual([
      "thrown",
      "rejected",
      "thrown",
      "rejected",
    ]);
  });

  it("misses and repeats nothing if its stream fails, at the start or later", async () => {
    const { ann, ben, settled } = await annAndBen();
    const send = async (title: string): Promise<void> => {
      await ann.notify(["ben"], { title });
      await settled();
    };
    const watch = ben.tablesStore.watchNotices.bind(ben.tablesStore);
    const failure = new LatticeError("unavailable", "the stream has failed");
    vi.spyOn(ben.tablesStore, "watchNotices")
      .mockImplementationOnce(async function* (options) {
        yield* watch({ ...options, signal: AbortSignal.abort() });
        throw failure;
      })
      .mockImplementationOnce(async function* (options) {
        for await (const notice of watch(options)) {
          yield notice;
          break;
        }
        await send("between attempts");
        throw failure;
      });

    await send("first sync");
    const heard = heardBy(ben);
    await until(() => expect(titles(heard)).toEqual(["first sync", "between attempts"]));
  });

  it("goes on through an erasure, and repeats nothing", async () => {
    const { ann, ben, settled, part, join } = await annAndBen();
    const heard = [ann, ben].map(heardBy);
    await ann.notify(["ben"], { title: "before" });
    await settled();
    part(ben);
    await ben.notify(["ann"], { title: "meanwhile" });
    await ann.tablesStore.erase({ force: true });
    await ann.notify(["ben"], { title: "after" });
    await join();
    await until(() => expect(heard.map(titles)).toEqual([["meanwhile"], ["before", "after"]]));
  });
});
