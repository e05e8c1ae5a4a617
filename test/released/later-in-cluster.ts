/** What happens to the cluster member of a release after its update. */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ClusterCommands } from "../../apps/cli/test/cluster/cluster-commands.ts";
import { unpackReleasedData, type Release } from "../harness/releases/index.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";

/** Runs a command at one member. */
type Ask = (line: string) => Promise<string>;

/** At `revision`, the key `color` has the value `c1`. In the end, it has `latest`. */
export function itGoesOnInCluster(
  release: Release,
  { revision, user, latest = "c2" }: { revision: number; user?: string; latest?: string },
): void {
  const memberOf = (cluster: ClusterCommands, name: string): Ask => {
    const endpoint = `127.0.0.1:${cluster.local.options(name).client.port}`;
    const flags = ["--endpoints", endpoint, ...(user ? ["--user", user] : [])];
    return (line) => cluster.answer(...line.split(" "), ...flags);
  };
  const contentOf = async (ask: Ask): Promise<string[]> => [
    await until(() => ask(`get color --rev ${revision}`)),
    await ask("get a --from-key"),
  ];
  const restore = async (snapshot: string): Promise<Ask> => {
    const cluster = await ClusterCommands.ofEmpty("n1");
    const place = ["--name", "n1", "--data", cluster.local.options("n1").dataDirectory];
    await cluster.answer("snapshot", "restore", snapshot, ...place, ...cluster.initial("n1"));
    await cluster.begin("n1", cluster.initial("n1"));
    return memberOf(cluster, "n1");
  };

  // Release 0.1 has left no snapshot.
  if (release !== "0.1")
    it(`a snapshot of ${release} restores a cluster, with its history`, async () => {
      const directory = temporaryDirectory();
      unpackReleasedData(release, directory);
      const restored = await restore(join(directory, "n1.snapshot"));
      expect(await contentOf(restored)).toEqual(["c1", expect.stringMatching(`color\\s+${latest}`)]);
    });

  const isReplaced = release === "0.1" || release === "0.2";
  it(`a cluster member of ${release} ${isReplaced ? "is compacted, saved and replaced" : "takes a write"}`, async () => {
    const directory = temporaryDirectory();
    unpackReleasedData(release, directory);
    const cluster = await ClusterCommands.ofEmpty("n1", "n2");
    const old = memberOf(cluster, "n1");
    const newcomer = memberOf(cluster, "n2");
    renameSync(join(directory, "n1"), cluster.local.options("n1").dataDirectory);
    // The member has other ports now, so `--initial` would describe another cluster.
    const { exit } = await cluster.begin("n1");
    await until(async () => expect(await old("status")).toMatch(/cluster version 4$/));
    await old(`member update n1 http://${cluster.peerOf("n1")}`);
    await old("put later written");
    const content = await contentOf(old);
    expect(content).toEqual(["c1", expect.stringMatching(/color[^]*later/)]);
    if (!isReplaced) return;
    await old(`compact ${revision} --physical`);
    await expect(old(`get color --rev ${revision - 1}`)).rejects.toThrow("compacted");

    const snapshot = join(directory, "later.snapshot");
    await old(`snapshot save ${snapshot}`);
    expect(await contentOf(await restore(snapshot))).toEqual(content);

    await old(`member add http://${cluster.peerOf("n2")}`);
    await cluster.begin("n2", ["--join", cluster.peerOf("n1")]);
    expect(await contentOf(newcomer)).toEqual(content);
    // The old member refuses until the newcomer has been connected for a while.
    const remove = async (): Promise<string | boolean> =>
      !(await newcomer("member list")).includes(cluster.peerOf("n1")) || (await newcomer("member remove n1"));
    await cluster.local.clock.hurry(until(remove));
    await exit;
    await until(() => newcomer("put later written"));
    expect(await contentOf(newcomer)).toEqual(content);
  });
}
