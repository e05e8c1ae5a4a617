/** What happens to the cluster member of a release after its update. */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { MemberProcess, type ServerProgram } from "../../packages/proof/testkit/src/clusters/index.ts";
import { freeSeat } from "../harness/clusters/free-seat.ts";
import { LoneProcess } from "../harness/clusters/lone-process.ts";
import { CURRENT, runCluster } from "../harness/clusters/programs.ts";
import { unpackReleasedData, type Release } from "../harness/releases/index.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";

/** The member has other ports now, so `--initial` would describe another cluster. */
const WITHOUT_INITIAL: ServerProgram = {
  name: CURRENT.name,
  command: (options) => {
    const [program, ...words] = CURRENT.command(options);
    return [program, ...words.toSpliced(words.indexOf("--initial"), 2)];
  },
};

/** At `revision`, the key `color` has the value `c1`. In the end, it has `latest`. */
export function itGoesOnInCluster(
  release: Release,
  { revision, user, latest = "c2" }: { revision: number; user?: string; latest?: string },
): void {
  const ask = ({ address }: MemberProcess, line: string): Promise<string> =>
    runCluster(...line.split(" "), "--endpoints", address, ...(user ? ["--user", user] : []));
  const contentOf = async (member: MemberProcess): Promise<string[]> => [
    await until(() => ask(member, `get color --rev ${revision}`)),
    await ask(member, "get a --from-key"),
  ];

  // Release 0.1 has left no snapshot.
  if (release !== "0.1")
    it(`a snapshot of ${release} restores a cluster, with its history`, async () => {
      const directory = temporaryDirectory();
      unpackReleasedData(release, directory);
      const restored = await LoneProcess.create(CURRENT);
      await runCluster("snapshot", "restore", join(directory, "n1.snapshot"), ...restored.restoreFlags);
      restored.start();
      expect(await contentOf(restored)).toEqual(["c1", expect.stringMatching(`color\\s+${latest}`)]);
    });

  it(`a cluster member of ${release} is compacted, saved and replaced`, async () => {
    const directory = temporaryDirectory();
    unpackReleasedData(release, directory);
    const old = await LoneProcess.create(WITHOUT_INITIAL);
    const restored = await LoneProcess.create(CURRENT);
    renameSync(join(directory, "n1"), old.dataDirectory);
    old.start();
    await until(async () => expect(await ask(old, "status")).toMatch(/cluster version 4$/));
    await ask(old, `member update n1 ${old.peerUrl}`);
    await ask(old, "put later written");
    const content = await contentOf(old);
    expect(content).toEqual(["c1", expect.stringMatching(/color[^]*later/)]);
    await ask(old, `compact ${revision} --physical`);
    await expect(ask(old, `get color --rev ${revision - 1}`)).rejects.toThrow("compacted");

    const snapshot = join(directory, "later.snapshot");
    await ask(old, `snapshot save ${snapshot}`);
    await runCluster("snapshot", "restore", snapshot, ...restored.restoreFlags);
    restored.start();
    expect(await contentOf(restored)).toEqual(content);

    const seat = await freeSeat("n2");
    const newcomer = new MemberProcess({
      program: CURRENT,
      seat,
      seats: [old.seat, seat],
      isJoining: true,
      directory,
    });
    onTestFinished(() => newcomer.end("SIGKILL"));
    await ask(old, `member add ${newcomer.peerUrl}`);
    newcomer.start();
    expect(await contentOf(newcomer)).toEqual(content);
    // The old member refuses until the newcomer has been connected for a while.
    await until(
      async () =>
        !(await ask(newcomer, "member list")).includes(old.peerUrl.slice(7)) ||
        (await ask(newcomer, "member remove n1")),
    );
    await old.ended();
    await until(() => ask(newcomer, "put later written"));
    expect(await contentOf(newcomer)).toEqual(content);
  });
}
