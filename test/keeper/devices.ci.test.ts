/** Handles on devices in memory, with a keeper on their network. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kvstore } from "../../packages/kvstore/src/index.ts";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { systemClock } from "../../packages/model/src/index.ts";
import { defineOrderedStore } from "../../packages/store/src/index.ts";
import { MemoryNetwork } from "../../packages/proof/testkit/src/index.ts";
import { Prng } from "../../packages/proof/sim/src/prng.ts";
import { Keepers } from "../../packages/node/src/features/secrecy/keepers/keepers.ts";
import { Activity } from "../../packages/handle/src/memory/activity.ts";
import { devicesOn } from "../../packages/handle/src/memory/devices-on.ts";
import { first, get, put, type } from "../../packages/handle/test/team.ts";
import { KeeperHost } from "../harness/nodes/keeper-host.ts";

const seats = defineOrderedStore({
  type: "acme:seats",
  op: { "~standard": { validate: (value: unknown) => ({ value }) } },
  apply: () => {},
  read: () => null,
});

function hosted() {
  const network = new MemoryNetwork();
  /** Handles use real timers, so these keepers are in no mesh. */
  const newHost = (name: string): KeeperHost => {
    const directory = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
    const host = new KeeperHost({
      directory,
      random: new Prng(1n).fork(name),
      clock: systemClock,
      hold: (work) => work,
      connect: (key) => network.transport(key),
      addresses: [],
      onWarning: () => undefined,
    });
    onTestFinished(() => host.stop().then(() => rmSync(directory, { recursive: true })));
    return host;
  };
  const host = newHost("keeper");
  const names = ["ann", "ben", "phone"];
  const world = devicesOn(network, { names, types: [kvstore, seats], activity: new Activity() });
  onTestFinished(() => world.close());
  const ann = world.devices[0]!;
  const ben = world.devices[1]!;
  const phone = world.devices[2]!;
  return {
    host,
    newHost,
    keeper: host.start(),
    ann,
    ben,
    phone,
    team: { ...type, name: "team", token: host.token() },
  };
}

describe("a team on a keeper", () => {
  it("invites, admits, removes and prunes while no two devices are online at once", async () => {
    const { host, ann, ben, team } = hosted();
    let root = await ann.create(team);
    let data = await root.child("data", type);
    await put(data, "key-of-ann");
    await root.confirmed();
    const [keeper] = await root.keepers();
    expect([root.isEncrypted, data.isEncrypted]).toEqual([true, true]);
    expect(keeper).toMatchObject({ isOnline: true, lackedWriteCount: 0, quota: { isFull: false } });
    expect(await first(data.watchHoldings())).toMatchObject([{ member: keeper!.key, isKeeper: true }]);
    expect(await root.members()).toMatchObject([{ name: "ann", role: "owner" }]);
    const link = await root.invite({ page: "https://example.org/" });
    await Promise.all([data.close(), root.close()]);

    const bens = await ben.join(link, type);
    const bensData = await bens.child("data", type);
    expect(await get(bensData, "key-of-ann")).toBe("v");
    await put(bensData, "key-of-ben");
    await bens.confirmed();
    await Promise.all([bensData.close(), bens.close()]);

    root = await ann.open("team", type);
    data = await root.child("data", type);
    await first(root.watchStatus(), ({ isInSync }) => isInSync);
    await root.remove("ben");
    await data.prune();
    expect(await get(data, "key-of-ben")).toBe("v");
    await Promise.all([data.close(), root.close()]);
    await first((await ben.open("team", type)).watchStatus(), ({ membership }) => membership === "removed");
    expect(await host.leaked(["key-of"])).toEqual([]);
  });

  it("creates nothing with a bad token, a bad window or no keeper", async () => {
    const { host, newHost, keeper, ann, team } = hosted();
    const refusals = [
      [{ token: undefined }, /give the token/],
      [{ token: team.token.slice(0, -3) }, /incomplete or damaged/],
      [{ token: host.token({ expiresMs: 1 }) }, /has expired/],
      [{ token: newHost("absent").token() }, /cannot reach the keeper/],
      [{ window: 1 }, /window/],
      [{ child: "a/b" }, /slash/],
    ] as const;
    for (const [change, message] of refusals)
      await expect(ann.create({ ...team, ...change })).rejects.toThrow(message);
    await expect(ann.open(undefined, type)).rejects.toMatchObject({ code: "not-found" });
    expect(keeper.figures().teamCount).toBe(0);
  });

  it("has no window if its type is ordered", async () => {
    const { ann, team } = hosted();
    const hall = { name: "hall", type: seats, token: team.token };
    await expect(ann.create({ ...hall, window: "30d" })).rejects.toThrow("is ordered");
    expect(await (await ann.create(hall)).children()).toMatchObject([{ name: "data" }]);
  });

  it("is created once by calls that overlap or repeat", async () => {
    const { keeper, ann, team } = hosted();
    const all = await Promise.all([ann.create(team), ann.create(team)]);
    const { name, ...options } = team;
    all.push(await ann.create(name, options));
    expect(new Set(all.map(({ id }) => id)).size).toBe(1);
    expect(keeper.figures().teamCount).toBe(1);
  });

  it("reaches the keeper at the next start if that has dropped it before its first sync", async () => {
    const { host, keeper, ann, team } = hosted();
    const tell = vi.spyOn(Keepers.prototype, "tell").mockResolvedValueOnce(false);
    onTestFinished(() => tell.mockRestore());
    await (await ann.create(team)).close();
    await keeper.close();
    await host.site.loseAll();
    const empty = host.start();
    await (await ann.open("team", type)).confirmed();
    expect(empty.figures().teamCount).toBe(1);
  });

  it("lets its only device sign out only if a phrase can bring the team back", async () => {
    const { ann, ben, phone, team } = hosted();
    await (await ben.create(team)).confirmed();
    await expect(ben.signOut()).rejects.toThrow(/only this device has the keys/);

    const phrase = await ann.newPhrase();
    const root = await ann.create({ ...team, phrase });
    await put(await root.child("data", type), "a");
    const link = await root.link();
    await root.confirmed();
    await ann.signOut();
    expect(await get(await (await phone.join(link, { ...type, phrase })).child("data", type), "a")).toBe("v");
  });

  it("moves to another keeper", async () => {
    const { newHost, ann, team } = hosted();
    const nextHost = newHost("next");
    nextHost.start();
    const root = await ann.create(team);
    const [old] = await root.keepers();
    const next = await root.addKeeper({ token: nextHost.token() });
    await expect(root.removeKeeper("")).rejects.toMatchObject({ code: "not-found" });
    await root.removeKeeper(old!.key.slice(0, 8));
    expect(await root.keepers()).toMatchObject([{ key: next, isOnline: true }]);
  });

  it("warns if the quota refuses the writes of a child", async () => {
    const { host, ann, team } = hosted();
    const root = await ann.create({ ...team, token: host.token({ quotaBytes: 1 << 20 }) });
    const data = await root.child("data", type);
    for (let at = 0; at < 8; at++) await put(data, `${at}`, "v".repeat(400_000));
    const { warnings } = await first(root.watchStatus(), (status) => status.warnings.length > 0);
    expect(warnings[0]).toMatch(/keeper \w{8} takes no more writes/);
  });
});
