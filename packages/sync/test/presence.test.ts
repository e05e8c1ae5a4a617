import type { Store } from "@lattice/kernel";
import { toHex, utf8 } from "@lattice/model";
import { PRESENCE_KEYS_MAX, PRESENCE_LIFE_MS, PRESENCE_VALUE_BYTES_MAX } from "@lattice/store";
import { describe, expect, it } from "vitest";
import { setOf } from "../../../test/harness/stores/picture.ts";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { Team } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";
import { FakePeer } from "./fake-peer.ts";

function shown({ presence }: Store): string[] {
  return presence.list().map(({ key, value }) => `${key}=${new TextDecoder().decode(value)}`);
}

function signedBy({ presence }: Store) {
  return presence.toSigned(presence.all()[0]!);
}

async function three() {
  const team = new Team(3);
  return { team, a: await team.member(0), b: await team.member(1), c: await team.member(2) };
}

describe("presence", () => {
  it("reaches members through others, also those that connect later, and is not stored", async () => {
    const { team, a, b, c } = await three();
    const before = setOf(a);
    const ab = connect(a, b, team.clock);
    a.presence.set("tab", utf8("1"));
    await atRest(ab.wire);
    const bc = connect(b, c, team.clock);
    await atRest(ab.wire, bc.wire);
    expect(shown(c)).toEqual(["tab=1"]);
    expect(toHex(c.presence.list()[0]!.author)).toBe(toHex(a.author));
    const changes = c.presence.changes(new AbortController().signal)[Symbol.asyncIterator]();
    a.presence.set("tab", undefined);
    await changes.next();
    expect([a, b, c].map(shown)).toEqual([[], [], []]);
    expect([a, b, c].map(setOf)).toEqual([before, before, before]);
    await Promise.all([ab.end(), bc.end()]);
  });

  it("sends only the latest of many quick changes, and does not circle", async () => {
    const { team, a, b, c } = await three();
    const talks = [connect(a, b, team.clock), connect(b, c, team.clock), connect(c, a, team.clock)];
    const wires = talks.map(({ wire }) => wire);
    await atRest(...wires);
    for (let at = 1; at <= 1_000; at++) a.presence.set("tab", utf8(`${at}`));
    await atRest(...wires);
    expect([b, c].map(shown)).toEqual([["tab=1000"], ["tab=1000"]]);
    expect(wires.reduce((sum, wire) => sum + wire.count("presence"), 0)).toBeLessThanOrEqual(4);
    await Promise.all(talks.map(({ end }) => end()));
  });

  it("ends a value that is not set again, and a late copy does not bring it back", async () => {
    const { team, a, b } = await three();
    a.presence.set("tab", utf8("1"));
    const note = signedBy(a);
    b.presence.receive({ ...note, lifeMs: 2 ** 31 }, a.author);
    const changes = b.presence.changes(new AbortController().signal)[Symbol.asyncIterator]();
    team.clock.advance(PRESENCE_LIFE_MS - 1);
    expect(shown(b)).toEqual(["tab=1"]);
    team.clock.advance(1);
    await changes.next();
    b.presence.receive(note, a.author);
    expect([a, b].map(shown)).toEqual([[], []]);
    team.clock.advance(PRESENCE_LIFE_MS);
    expect(b.presence.all()).toEqual([]);
  });

  it("ends everywhere with the session of its author, and comes back with the next one", async () => {
    const { team, a, b, c } = await three();
    const ab = connect(a, b, team.clock);
    const bc = connect(b, c, team.clock);
    a.presence.set("a", utf8("1"));
    c.presence.set("c", utf8("2"));
    await atRest(ab.wire, bc.wire);
    const late = signedBy(a);
    await ab.end();
    await atRest(bc.wire);
    c.presence.receive(late, b.author);
    expect([b, c].map(shown)).toEqual([["c=2"], ["c=2"]]);
    const again = connect(a, b, team.clock);
    await atRest(again.wire, bc.wire);
    expect(shown(c).sort()).toEqual(["a=1", "c=2"]);
    await Promise.all([again.end(), bc.end()]);
  });

  it("stays, but no longer than it would have, if its author has another session", async () => {
    const { team, a, b, c } = await three();
    const talks = [connect(a, b, team.clock), connect(b, c, team.clock), connect(c, a, team.clock)];
    a.presence.set("tab", utf8("1"));
    await atRest(...talks.map(({ wire }) => wire));
    team.clock.advance(1);
    await talks.shift()!.end();
    await atRest(...talks.map(({ wire }) => wire));
    expect([b, c].map(shown)).toEqual([["tab=1"], ["tab=1"]]);
    expect(signedBy(b).lifeMs).toBe(PRESENCE_LIFE_MS - 1);
    await Promise.all(talks.map(({ end }) => end()));
  });

  it("stays if its author has noticed the end of the session first", async () => {
    const { a, b, c } = await three();
    a.presence.set("tab", utf8("1"));
    b.presence.receive(signedBy(a), a.author);
    a.presence.part(b.author);
    b.presence.receive(signedBy(a), c.author);
    b.presence.part(a.author);
    expect(shown(b)).toEqual(["tab=1"]);
  });

  it("does not remember the end of a note that it never had", async () => {
    const { a, b } = await three();
    a.presence.set("tab", utf8("1"));
    b.presence.receive({ ...signedBy(a), lifeMs: 0 }, a.author);
    expect(b.presence.all()).toEqual([]);
  });

  it("does not go to a peer that may not read", async () => {
    const { team, a, b } = await three();
    const { wire, end } = connect(a, b, team.clock, [{ mayRead: () => false }, {}]);
    a.presence.set("tab", utf8("1"));
    await atRest(wire);
    expect(shown(b)).toEqual([]);
    await end();
  });

  it("cannot be forged, and is ignored from non-members", async () => {
    const { a, b, c } = await three();
    a.presence.set("tab", utf8("1"));
    const note = signedBy(a);
    const changed = note.body.with(-1, "2".charCodeAt(0));
    expect(() => c.presence.receive({ ...note, body: changed }, b.author)).toThrow("wrong signature");
    expect(() => c.presence.receive({ ...note, body: utf8("junk") }, b.author)).toThrow("malformed");
    const alone = await new Team(1).member(0);
    b.presence.set("tab", utf8("1"));
    alone.presence.receive(signedBy(b), b.author);
    expect([shown(c), alone.presence.all()]).toEqual([[], []]);
  });

  it("does not pile up for a peer that reads nothing", async () => {
    const { team, a, b } = await three();
    const peer = new FakePeer(a, team.clock, b.author);
    await peer.hello({ presence: true });
    await peer.rest();
    // The session gets no turn to send during this loop.
    for (let at = 0; at < 2_000; at++)
      for (const value of [utf8(""), undefined]) a.presence.set(`${at}`, value);
    await peer.rest();
    const count = peer.heard.flatMap((frame) =>
      frame.oneofKind === "presence" ? frame.presence.notes : [],
    ).length;
    expect(count).toBeGreaterThan(0);
    expect(count).toBeLessThan(3 * PRESENCE_KEYS_MAX);
  });

  it("is bounded for each member", async () => {
    const { a } = await three();
    expect(() => a.presence.set("tab", new Uint8Array(PRESENCE_VALUE_BYTES_MAX + 1))).toThrow(
      "over the limit",
    );
    for (let at = 0; at < PRESENCE_KEYS_MAX; at++) a.presence.set(`${at}`, utf8(""));
    expect(() => a.presence.set("more", utf8(""))).toThrow("end one first");
    a.presence.set("0", undefined);
    a.presence.set("more", utf8(""));
    expect(a.presence.all()).toHaveLength(PRESENCE_KEYS_MAX);
  });
});
