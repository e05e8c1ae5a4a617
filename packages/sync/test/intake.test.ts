import { toBatches } from "@lattice/kernel";
import { equalBytes, LatticeError } from "@lattice/model";
import { setImmediate } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { put, Team } from "../../../test/harness/stores/team.ts";
import { Intake } from "../src/intake.ts";
import { UNSAVED_BATCHES_MAX } from "../src/limits.ts";
import { Outbox } from "../src/outbox.ts";

/** A receiver with one batch on disk, whose disk then stalls until the test settles `disk`. Each batch has two writes. */
async function stalledReceiver() {
  const team = new Team(2);
  const disk = Promise.withResolvers<void>();
  let flush = Promise.resolve();
  const store = await team.member(0, { disk: () => flush });
  const sender = await team.member(1);
  const errors: unknown[] = [];
  const onTaken = vi.fn<() => void>();
  const intake = new Intake({
    outbox: new Outbox(store.history),
    send: () => {},
    onTaken,
    onError: (error) => errors.push(error),
  });
  const receive = async (): Promise<void> => {
    const from = sender.log.head.wseq + 1;
    await Promise.all([put(sender, "a", "1"), put(sender, "b", "2")]);
    const [batch] = toBatches(sender.log, [from, from + 1]);
    await intake.receive(batch!.items);
  };
  await receive();
  await intake.saved;
  flush = disk.promise;
  const confirmedSeq = () =>
    store.history.durableTips().find(({ author }) => equalBytes(author, sender.author))?.seq;
  return { onTaken, intake, disk, errors, receive, confirmedSeq };
}

it("a limited number of batches is taken in ahead of the disk, and none is confirmed before it is there", async () => {
  const { intake, disk, receive, confirmedSeq } = await stalledReceiver();
  for (let count = 1; count < UNSAVED_BATCHES_MAX; count++) {
    await receive();
    expect([intake.newCount, confirmedSeq()]).toEqual([2, 2]);
  }
  const last = receive();
  expect(await Promise.race([last, setImmediate("waits")])).toBe("waits");
  disk.resolve();
  await last;
  await intake.saved;
  const all = 2 + 2 * UNSAVED_BATCHES_MAX;
  expect([intake.newCount, confirmedSeq()]).toEqual([all, all]);
});

it("a batch is reported as taken before it is on disk, so a keeper does not charge for a stalled commit", async () => {
  const { onTaken, disk, receive } = await stalledReceiver();
  await receive();
  expect(onTaken).toHaveBeenCalledTimes(2);
  disk.resolve();
});

it("batches that the disk refuses are reported and not counted", async () => {
  const { intake, disk, errors, receive, confirmedSeq } = await stalledReceiver();
  await receive();
  await receive();
  disk.reject(new LatticeError("disk-full", "no room"));
  await intake.saved;
  expect(errors).toMatchObject([{ code: "disk-full" }, { code: "disk-full" }]);
  expect([intake.newCount, confirmedSeq()]).toEqual([2, 2]);
});
