/** Change feeds and unread rows on real stores, whose past changes in ways that clocks do not show. */
import { redateWrites, type Store } from "@lattice/kernel";
import { copiedSnapshot, switchStore, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { sha256 } from "@lattice/model";
import { expect, it } from "vitest";
import { StoreHolder } from "../../../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import { clocksOf, encodeClocks } from "../../src/client.ts";
import { rows, type RowsClient } from "../../src/index.ts";
import { changeOf, INSERT } from "../replicas.ts";
import { Bot } from "./bot.ts";

/** One device's copy of a store with a window. */
class Copy {
  readonly device: StoreHolder;
  store: Store<RowsClient>;

  constructor(device: StoreHolder, store: Store<RowsClient>) {
    this.device = device;
    this.store = store;
  }

  static async create(): Promise<Copy> {
    const device = await StoreHolder.found("ann");
    return new Copy(device, await device.createChild(rows, { windowMs: 60_000 }));
  }

  read(bot: Bot): Promise<string> {
    return bot.read(this.store);
  }

  /** A copy of a new writer, or of this device's backup. */
  async copyFor(name: string): Promise<Copy> {
    const { device: own } = this;
    const device =
      name === own.name ? await new StoreHolder(name, own).open(own.all()[0]) : await own.admit(name);
    await device.pull(own);
    await this.store.reconsider();
    const copy = new Copy(device, await device.openChild(rows, logOf(this.store)[0]!));
    await copy.pull(this);
    return copy;
  }

  async insert(id: string, table = "t"): Promise<void> {
    this.device.clock.advance(1_000);
    await this.store.methods.write({ changes: [changeOf({ kind: INSERT, table, id })] });
  }

  async pull(other: Copy): Promise<void> {
    await this.store.ingest(logOf(other.store).slice(1));
  }

  async cutAllOf({ device: other }: Copy): Promise<void> {
    const member = other.signer.publicKey;
    await this.device.remove(other);
    await this.store.reconsider();
    const cut = { revocation: this.device.root.system.revocationsOf(member)!, tips: [], member };
    await this.store.submitSystem({ oneofKind: "cut", cut });
    await this.store.state!.rebuilt();
  }

  async prune(): Promise<void> {
    const { store, device } = this;
    const genesis = logOf(store)[0]!;
    const parts: Uint8Array[] = [];
    await writeSnapshot(store, {
      lastWseq: store.durableWseq,
      put: async (at, part) => void (parts[at] = part),
    });
    const hash = sha256(parts[0]!);
    await switchStore(store.place!, device.random, {
      live: { store, close: () => store.close() },
      type: store.type,
      roles: store.outerRoles,
      self: store.author,
      clock: device.clock,
      source: copiedSnapshot({ name: hash, snapshot: hash }, (at) => parts[at]!),
    });
    this.store = await device.openChild(rows, genesis);
  }
}

it("does not reset for new members, late writes and checkpoints", async () => {
  const ann = await Copy.create();
  const bot = new Bot();
  await ann.insert("a");
  expect(await ann.read(bot)).toBe("+a");
  const ben = await ann.copyFor("ben");
  await ben.insert("late");
  await ann.insert("b");
  expect(await ann.read(bot)).toBe("+b");
  await ann.pull(ben);
  await ann.prune();
  expect([await ann.read(bot), await ann.read(bot)]).toEqual(["+late", ""]);
});

it("resets after a cut that a checkpoint has forgotten", async () => {
  const ann = await Copy.create();
  const ben = await ann.copyFor("ben");
  await ann.insert("a");
  await ben.insert("cut");
  await ann.pull(ben);
  const bot = new Bot();
  expect(await ann.read(bot)).toBe("+a +cut");
  await ann.cutAllOf(ben);
  await ann.prune();
  expect([await ann.read(bot), await ann.read(bot)]).toEqual(["reset ~a", ""]);
});

it("resets for a fork with earlier clocks, also behind a checkpoint, and then follows its latest branch", async () => {
  const ann = await Copy.create();
  await ann.insert("a");
  const backup = await ann.copyFor("ann");
  await backup.insert("early");
  await ann.insert("b");
  const bot = new Bot();
  expect(await ann.read(bot)).toBe("+a +b");
  const ben = await ann.copyFor("ben");
  await ben.pull(backup);
  await ben.prune();
  expect(await ben.read(bot)).toBe("reset ~a ~b ~early");
  await ann.insert("c");
  await ben.pull(ann);
  expect(await ben.read(bot)).toBe("+c");
});

it("resets on a restored backup, even after it has written again", async () => {
  const ann = await Copy.create();
  await ann.insert("a");
  const backup = await ann.copyFor("ann");
  await ann.insert("lost");
  const bot = new Bot();
  await ann.read(bot);
  await backup.insert("b");
  expect(await backup.read(bot)).toBe("reset +b ~a");
});

it.each(["log", "checkpoint"])(
  "resets if another write in the %s has the clock and the place of a lost one",
  async (where) => {
    const ann = await Copy.create();
    await ann.insert("a");
    const backup = await ann.copyFor("ann");
    // Both clocks are behind the last write, so both copies count on from it.
    ann.device.clock.jump(-10_000);
    await ann.insert("lost");
    await backup.insert("b");
    expect(clocksOf(backup.store.log.tips())).toEqual(clocksOf(ann.store.log.tips()));
    const bot = new Bot();
    await ann.read(bot);
    if (where === "checkpoint") await backup.prune();
    expect([await backup.read(bot), await backup.read(bot)]).toEqual(["reset ~a ~b", ""]);
  },
);

it("resets on a node that has another latest branch of a fork", async () => {
  const ann = await Copy.create();
  await ann.insert("a");
  const copies = [await ann.copyFor("ann"), await ann.copyFor("ann")] as const;
  for (const [index, copy] of copies.entries()) await copy.insert(`only${index}`);
  await ann.insert("shared");
  for (const copy of copies) await copy.insert("elsewhere", "other");
  for (const copy of copies) await copy.pull(ann);
  const bot = new Bot();
  expect(await copies[0].read(bot)).toBe("+a +only0 +shared");
  expect(await copies[1].read(bot)).toBe("reset ~a ~only1 ~shared");
});

it("resets after writes were redated, and then sees earlier clocks", async () => {
  const ann = await Copy.create();
  await ann.insert("a");
  const { clock } = ann.device;
  clock.jump(3_600_000);
  await ann.insert("ahead");
  const bot = new Bot();
  await ann.read(bot);
  clock.jump(-3_600_000);
  await redateWrites(ann.store);
  const sleeper = Object.assign(new Bot(), { resume: bot.resume });
  expect(await ann.read(bot)).toBe("reset ~a ~ahead");
  await ann.insert("b");
  expect(await ann.read(bot)).toBe("+b");
  expect([await ann.read(sleeper), await ann.read(sleeper)]).toEqual(["reset +b ~a ~ahead", ""]);
});

it("adds no old row again on a device that lags", async () => {
  const ann = await Copy.create();
  await ann.insert("a");
  const ben = await ann.copyFor("ben");
  await ann.insert("b");
  const bot = new Bot();
  await ann.read(bot);
  expect(await ben.read(bot)).toBe("reset ~a");
});

it("counts the new rows of a restored backup as unread, after its lost ones were read", async () => {
  const ann = await Copy.create();
  await ann.insert("a");
  const backup = await ann.copyFor("ann");
  await ann.insert("lost");
  const ben = await ann.copyFor("ben");
  const readInAll = encodeClocks(clocksOf(ben.store.log.tips()));
  await backup.insert("b");
  await ben.pull(backup);
  const events = ben.store.methods.followUnread({ table: "t", readInAll })[Symbol.asyncIterator]();
  expect((await events.next()).value).toMatchObject({ rows: [{ id: "b" }] });
  await events.return!();
});
