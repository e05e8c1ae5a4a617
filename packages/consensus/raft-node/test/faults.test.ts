import { memberId } from "@lattice/raft";
import { describe, expect, it } from "vitest";
import { RaftCluster } from "../../../../test/harness/clusters/raft-cluster.ts";
import { until } from "../../../../test/harness/until.ts";
import { hasRoomOn, reasonOf } from "../src/index.ts";
import { rejection } from "./rejection.ts";

describe("a full disk", () => {
  it("pauses a follower, which refuses requests but keeps serving its state, and resumes when there is space", async () => {
    await using cluster = await RaftCluster.start(3, { hasRoom: async () => hasRoom });
    let hasRoom = false;
    const leader = await cluster.leader();
    const { id } = (await cluster.follower()).node;
    await cluster.kill(id);
    const events: string[] = [];
    const { node, machine } = await cluster.start(id, {
      paused: () => events.push("paused"),
      resumed: () => events.push("resumed"),
      failed: () => events.push("failed"),
    });
    await leader.node.propose(Buffer.from("a=1"));
    await until(() => machine.get("a") === "1");
    const { disk } = cluster.places.get(id)!;
    disk.fill();
    await leader.node.propose(Buffer.from("a=2"));
    await until(() => node.status().state === "paused");
    expect(events).toEqual(["paused"]);
    expect(reasonOf(await rejection(node.propose(Buffer.from("b=1"))))).toBe("no-space");
    expect(reasonOf(await rejection(node.readBarrier()))).toBe("no-space");
    expect(machine.get("a")).toBe("1");
    disk.mend();
    hasRoom = true;
    await until(() => machine.get("a") === "2");
    expect(events).toEqual(["paused", "resumed"]);
    await node.propose(Buffer.from("b=2"));
    expect(machine.get("b")).toBe("2");
  });

  it("makes a leader transfer its leadership", async () => {
    await using cluster = await RaftCluster.start(3, { hasRoom: async () => false });
    const leader = await cluster.leader();
    await leader.node.propose(Buffer.from("a=1"));
    const { term } = leader.node.status();
    cluster.places.get(leader.node.id)!.disk.fill();
    const outcome = await leader.node.propose(Buffer.from("a=2")).catch((error: unknown) => reasonOf(error));
    expect(["leader-lost", "no-space"]).toContain(outcome);
    await until(() => leader.node.status().state === "paused");
    const others = [...cluster.members.values()].filter((each) => each !== leader);
    await until(() => others.some(({ node }) => node.status().role === "leader"));
    const next = others.find(({ node }) => node.status().role === "leader")!;
    // The term rose only once, so the transfer succeeded without an election timeout.
    expect(next.node.status().term).toBe(term + 1);
    await next.node.propose(Buffer.from("a=3"));
  });

  it("pauses a single member until there is space, without losing acknowledged requests", async () => {
    let hasRoom = false;
    await using cluster = await RaftCluster.start(1, { hasRoom: async () => hasRoom });
    const { node, machine } = await cluster.leader();
    await node.propose(Buffer.from("a=1"));
    const { disk } = cluster.places.get(memberId(1))!;
    disk.fill();
    expect(reasonOf(await rejection(node.propose(Buffer.from("a=2"))))).toBe("leader-lost");
    expect(reasonOf(await rejection(node.propose(Buffer.from("a=3"))))).toBe("no-space");
    disk.mend();
    hasRoom = true;
    await until(() => node.status().state === "running" && node.status().role === "leader");
    expect(machine.get("a")).toBe("1");
    await node.propose(Buffer.from("a=4"));
    expect(machine.get("a")).toBe("4");
  });

  it("does not resume a member that stops while its log reopens", async () => {
    await using cluster = new RaftCluster(1);
    const id = memberId(1);
    const opening = Promise.withResolvers<void>();
    const stopping = Promise.withResolvers<void>();
    const events: string[] = [];
    const { node } = await cluster.start(
      id,
      { paused: () => events.push("paused"), resumed: () => events.push("resumed") },
      {
        openLog: async () => {
          const place = cluster.places.get(id)!;
          if (events.length > 0) {
            opening.resolve();
            await stopping.promise;
          }
          return (place.log = place.log.crash());
        },
      },
    );
    await until(() => node.status().role === "leader");
    cluster.places.get(id)!.disk.fill();
    await rejection(node.propose(Buffer.from("a=1")));
    await opening.promise;
    cluster.places.get(id)!.disk.mend();
    const stopped = node.stop();
    stopping.resolve();
    await stopped;
    expect(events).toEqual(["paused"]);
    expect(node.status().state).toBe("stopped");
    expect(reasonOf(await rejection(node.propose(Buffer.from("a=2"))))).toBe("stopped");
  });

  it("during a checkpoint only delays truncation of the log", async () => {
    await using cluster = await RaftCluster.start(1, { snapshotCount: 5 });
    const { node } = await cluster.leader();
    const { state, log } = cluster.places.get(memberId(1))!;
    let isFull = true;
    const { LatticeError } = await import("@lattice/model");
    state.sync = async () => {
      if (isFull) throw new LatticeError("disk-full", "no room for the state");
    };
    for (let at = 0; at < 20; at++) await node.propose(Buffer.from(`a=${at}`));
    expect(log.latest.snapshot).toBeUndefined();
    isFull = false;
    await until(() => log.latest.snapshot !== undefined);
  });
});

it("hasRoomOn compares the free space of the disk", async () => {
  expect(await hasRoomOn(import.meta.dirname, 1)).toBe(true);
  expect(await hasRoomOn(import.meta.dirname, Number.MAX_SAFE_INTEGER)).toBe(false);
});

describe("a disk error", () => {
  it("stops the member, which reports the reason", async () => {
    await using cluster = await RaftCluster.start(3);
    const { id } = (await cluster.follower()).node;
    await cluster.kill(id);
    const failures: string[] = [];
    const { node } = await cluster.start(id, { failed: ({ message }) => failures.push(message) });
    cluster.places.get(id)!.disk.fail(new Error("the disk is gone"));
    const leader = await cluster.leader();
    await leader.node.propose(Buffer.from("a=1"));
    await until(() => failures.length > 0);
    expect(failures).toEqual(["the disk is gone"]);
    expect(node.status().state).toBe("failed");
    const error = await rejection(node.propose(Buffer.from("a=2")));
    expect([reasonOf(error), error.message]).toEqual(["stopped", "the disk is gone"]);
  });
});

it("a snapshot that arrives damaged is requested again", async () => {
  await using cluster = await RaftCluster.start(3, { snapshotCount: 10, tailCount: 3 });
  const leader = await cluster.leader();
  const { id } = (await cluster.follower()).node;
  await cluster.kill(id);
  for (let at = 0; at < 60; at++) await leader.node.propose(Buffer.from(`a=${at}`));
  const { snapshots } = cluster.places.get(id)!;
  const create = snapshots.create.bind(snapshots);
  let created = 0;
  snapshots.create = async (name) => {
    const file = await create(name);
    if (created++ > 0) return file;
    return {
      ...file,
      write: (data, offset) => file.write(data.toReversed(), offset),
      read: file.read.bind(file),
      sync: file.sync.bind(file),
      remove: file.remove.bind(file),
    };
  };
  const { machine, node } = await cluster.start(id);
  await until(() => machine.get("a") === "59");
  expect(created).toBeGreaterThan(1);
  expect(node.status().state).toBe("running");
});

it("a leader that cannot write a snapshot reports it, and tries again", async () => {
  const failures: string[] = [];
  const events = { snapshotFailed: ({ message }: Error) => void failures.push(message) };
  await using cluster = await RaftCluster.start(3, { snapshotCount: 10, tailCount: 3, events });
  const leader = await cluster.leader();
  const { id } = (await cluster.follower()).node;
  await cluster.kill(id);
  for (const [other, { snapshots }] of cluster.places) {
    const create = snapshots.create.bind(snapshots);
    if (other === id) continue;
    snapshots.create = (name) =>
      failures.length > 0 ? create(name) : Promise.reject(new Error("read-only"));
  }
  for (let at = 0; at < 60; at++) await leader.node.propose(Buffer.from(`a=${at}`));
  const { machine } = await cluster.start(id);
  await until(() => machine.get("a") === "59");
  expect(failures).toEqual([expect.stringContaining("read-only")]);
});

it("a state that does not match its log is rejected", async () => {
  await using cluster = await RaftCluster.start(1);
  const { node } = await cluster.leader();
  await node.propose(Buffer.from("a=1"));
  await cluster.kill(memberId(1));
  const place = cluster.places.get(memberId(1))!;
  const { log } = place;
  const { kept } = place.state;
  place.state.kept = { ...kept, id: { ...kept.id, index: (kept.id.index + 50) as typeof kept.id.index } };
  await expect(cluster.start(memberId(1))).rejects.toThrow("the log ends at entry");
  place.state.kept = kept;
  place.log = log.crash();
});
