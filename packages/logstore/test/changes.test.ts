import { logstore, logstoreV1 } from "@lattice/logstore";
import { describe, expect, it, onTestFinished } from "vitest";
import { PAGE_COUNT_DEFAULT } from "../src/limits.ts";
import { append, replica, text, type LogReplica } from "./replica.ts";

type Event = logstoreV1.ChangesEvent;

function textOf(...events: Event[]): string {
  const words = events.flatMap(({ isReset, added, changed }) => [
    ...(isReset ? ["reset"] : []),
    ...added.map((entry) => `+${text(entry)}`),
    ...changed.map((entry) => `~${text(entry)}`),
  ]);
  return words.join(" ");
}

/** Saves the cursor of each event. */
class Reader {
  resume: Uint8Array = new Uint8Array();

  async read(on: LogReplica, { fromNow = false, isCluster = false } = {}): Promise<string> {
    const { appliedWrites: _, ...ofCluster } = on.streamContext();
    const method = logstore.methods.get("changes")!;
    const request = logstoreV1.ChangesRequest.create({ resume: this.resume, fromNow });
    const stream =
      isCluster && method.kind === "stream"
        ? (method.run(ofCluster, request, new AbortController().signal) as AsyncIterable<Event>)
        : on.methods.changes(request);
    const events: Event[] = [];
    for await (const event of stream) events.push(event);
    this.resume = events.at(-1)!.resume;
    return textOf(...events);
  }
}

function following(on: LogReplica): () => Promise<Event> {
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const events = on.methods.changes({ follow: true }, { signal: ended.signal })[Symbol.asyncIterator]();
  return async () => (await events.next()).value as Event;
}

describe("changes", () => {
  it("finds the entries that arrive late, and works on another device", async () => {
    const alice = replica("alice", 10);
    const bob = replica("bob", 5);
    const reader = new Reader();
    expect(await reader.read(alice)).toBe("");
    await append(alice, "a");
    await append(bob, "late");
    expect([await reader.read(alice), await reader.read(alice)]).toEqual(["+a", ""]);
    await append(alice, "b");
    bob.pull(alice);
    alice.pull(bob);
    expect([await reader.read(bob), await reader.read(alice)]).toEqual(["+late +b", ""]);
  });

  it("can start now, which a saved cursor overrides", async () => {
    const alice = replica("alice");
    await append(alice, "a");
    const reader = new Reader();
    expect(await reader.read(alice, { fromNow: true })).toBe("");
    await append(alice, "b");
    expect(await reader.read(alice, { fromNow: true })).toBe("+b");
  });

  it("resets after a cut, and adds only new entries", async () => {
    const alice = replica("alice");
    const bob = replica("bob");
    await append(alice, "a");
    await append(bob, "cut");
    alice.pull(bob);
    const reader = new Reader();
    await reader.read(alice);
    alice.reapply([{ id: bob.log.at(-1)!.op.id, role: "cut" }]);
    await append(alice, "b");
    expect([await reader.read(alice), await reader.read(alice)]).toEqual(["reset +b ~a", ""]);
  });

  it("adds each entry once if others arrive before and behind a long step", async () => {
    const alice = replica("alice", 10);
    const bob = replica("bob", 5);
    for (let index = 0; index <= 2 * PAGE_COUNT_DEFAULT; index++) await append(alice, `${index}`);
    const next = following(alice);
    const first = await next();
    await append(bob, "late");
    alice.pull(bob);
    await append(alice, "new");
    const step = [first, await next(), await next()];
    expect(step.map(({ added, more }) => [added.length, more])).toEqual([
      [PAGE_COUNT_DEFAULT, true],
      [PAGE_COUNT_DEFAULT, true],
      [1, false],
    ]);
    expect(textOf(await next(), await next())).toBe("+late +new");
    const interrupted = Object.assign(new Reader(), { resume: first.resume });
    expect((await interrupted.read(alice)).split(" ")).toHaveLength(2 * PAGE_COUNT_DEFAULT + 3);
  });

  it("works in a cluster, and resets at a member that lags", async () => {
    const member = replica("alice");
    const lagging = replica("bob");
    const reader = new Reader();
    const read = (on: LogReplica) => reader.read(on, { isCluster: true });
    expect(await read(member)).toBe("");
    await append(member, "a");
    lagging.pull(member);
    await append(member, "b");
    expect([await read(member), await read(member)]).toEqual(["+a +b", ""]);
    expect([await read(lagging), await read(member)]).toEqual(["reset ~a", "+b"]);
  });
});
