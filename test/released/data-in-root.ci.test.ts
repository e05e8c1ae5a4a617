/** A map of the previous release writes into the root of a team, and today's nodes move that into the team's data. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { openMap } from "../../packages/runtime/src/index.ts";
import { IN_PROCESS, SharedStore, startNode, type Daemon } from "../harness/daemons/index.ts";
import { previousPackages } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";

const OFFLINE = { listen: [], discovery: false, portMapping: false };

const teamAt = (node: Daemon): SharedStore => new SharedStore(node, "t");

/** Runs statements that have `map`, on the folder of a node. */
async function withPreviousMap({ dataDirectory }: Daemon, statements: string): Promise<void> {
  const program = `
    import { openMap } from "@lattice/runtime";
    const map = await openMap(process.argv[1], ${JSON.stringify(OFFLINE)});
    ${statements};
    await map.close();`;
  const cwd = previousPackages(["app", "runtime"]);
  await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, dataDirectory], { cwd });
}

it("a team shows what a map of the previous release has written, during the update and after it", async () => {
  const [ann, ben] = await Promise.all([startNode(IN_PROCESS), startNode({ isPrevious: true })]);
  await ann.answer("team", "create", "t");
  await teamAt(ann).answer("put rent 900");
  await ben.answer("team", "join", await teamAt(ann).answer("peer invite"));
  await withPreviousMap(
    ben,
    'await map.set("rent", "950"); await map.set("milk", "2"); await map.set("tea", "1")',
  );
  await teamAt(ann).shows("get tea", /1/);
  expect(await teamAt(ann).answer("conflicts")).toMatch(/rent/);

  await teamAt(ann).answer("delete tea");
  await withPreviousMap(ben, 'await map.set("milk", "3")');
  // The previous release reads the copies, and takes the notes for no damage.
  await teamAt(ben).shows("get milk", /3/);
  const digestAt = (node: Daemon): Promise<string> => new SharedStore(node, "t/team-data").digest();
  await until(async () => expect(await digestAt(ben)).toBe(await digestAt(ann)));

  // Ben is only a writer, and updates while no admin is online.
  await Promise.all([ann.stop(), ben.stop()]);
  await withPreviousMap(ben, 'await map.set("eggs", "6")');
  {
    await using map = await openMap(ben.dataDirectory, OFFLINE);
    const values = await Promise.all(["eggs", "milk", "tea"].map((key) => map.get(key)));
    expect(values).toEqual(["6", "3", undefined]);
  }
  const updated = await startNode({ ...IN_PROCESS, directory: ben.dataDirectory });
  const listed = await teamAt(updated).answer("list");
  expect(listed).toMatch(/eggs[^]*milk[^]*rent/);
  expect(listed).not.toContain("tea ");
});
