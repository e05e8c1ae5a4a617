import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";

const read = (name: string): Buffer =>
  readFileSync(new URL(`../../../raft-net/test/certificates/${name}`, import.meta.url));

const ca = read("cluster.crt");
const ours = { key: read("member.key"), cert: read("member.crt"), ca };
const strangers = { key: read("stranger.key"), cert: read("stranger.crt"), ca };

test("members use TLS with each other, and one with a foreign certificate stays out", async () => {
  await using cluster = await LocalCluster.start(3, { peerTls: ours });
  const follower = await cluster.follower();
  await put(follower, "k", "1");
  await cluster.stop(follower.name);
  const stranger = await cluster.start(follower.name, { peerTls: strangers });
  await put(cluster.get("m1"), "k", "2");
  await cluster.clock.hurry(until(() => stranger.member.status().advice ?? false));
  expect(stranger.member.status().leader).toBe(0);
  expect(await valueOf(stranger, "k", { serializable: true })).toBe("1");
  await cluster.stop(follower.name);
  const back = await cluster.start(follower.name);
  await cluster.leader();
  await put(back, "k", "3");
  expect(await valueOf(await cluster.leader(), "k")).toBe("3");
});
