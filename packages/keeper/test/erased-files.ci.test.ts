/** An erasure warns if a keeper may hold its files, and the advice frees them. */
import { toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { put, putFile } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { DAY_MS, fileBytesOn, TICK_WAIT_MS } from "./kept-team.ts";
import { founded, NOTES } from "./scene.ts";

const WRONG = new Uint8Array(50_000);
const WARNING =
  /^a keeper may hold erased files, encrypted, until the next checkpoint: erase again after (\S+)$/;

describe("an erasure soon after an upload", () => {
  it("names a date, after which another frees the file and does not warn", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, isKept } = await withFiles(mesh);
    const warnings = await erase(ann, "scan");
    // For all that the keeper knows, this write names the file.
    await put(ann, "rent");
    await passUntil(mesh, dateIn(warnings));
    expect(await isKept()).toBe(true);
    expect(await erase(ann)).toEqual([]);
    await passDays(mesh, 0);
    expect(await isKept()).toBe(false);
    expect(await fileBytesOn(mesh, ann.node.open("team"))).toBeGreaterThan(0);
  });

  it("repeats the date if it is repeated too early, despite a restart", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, isKept } = await withFiles(mesh);
    const warnings = await erase(ann, "scan");
    await put(ann, "rent");
    await ann.stop();
    await ann.start();
    await passDays(mesh, 3);
    expect(await erase(ann)).toEqual(warnings);
    await passUntil(mesh, dateIn(warnings));
    expect(await erase(ann)).toEqual([]);
    await passDays(mesh, 7);
    await passDays(mesh, 1);
    expect(await isKept()).toBe(false);
  });

  it("warns another admin, although a snapshot has replaced the upload", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, invite } = await withFiles(mesh);
    await erase(ann);
    const ben = await invite("ben", "admin");
    await passDays(mesh, 1);
    expect(await erase(ben)).toEqual([]);
    expect(await erase(ben, "scan")).toEqual([expect.stringMatching(WARNING)]);
  });
});

describe("an erasure does not warn", () => {
  it("of old files, which the keeper frees by itself", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, isKept } = await withFiles(mesh);
    await passDays(mesh, 8);
    expect(await erase(ann, "scan")).toEqual([]);
    await put(ann, "rent");
    await passDays(mesh, 7);
    await passDays(mesh, 1);
    expect(await isKept()).toBe(false);
  });

  it("without files", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh, { windowMs: 30 * DAY_MS });
    await put(ann, "rent");
    expect([await erase(ann, "rent"), await erase(ann)]).toEqual([[], []]);
  });

  it("without a keeper", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann } = await withFiles(mesh);
    await ann.client.store.removeKeeper({ store: "team", keeper: toHex(mesh.keeper().self) });
    expect(await erase(ann, "scan")).toEqual([]);
  });
});

async function withFiles(mesh: Mesh) {
  const { ann, invite } = await founded(mesh, { windowMs: 30 * DAY_MS });
  await putFile(ann, "scan", WRONG);
  await putFile(ann, "photo", utf8("a file that stays"));
  await mesh.pass(5_000);
  const isKept = async (): Promise<boolean> =>
    (await fileBytesOn(mesh, ann.node.open("team"))) >= WRONG.length;
  return { ann, invite, isKept };
}

async function erase({ client }: Device, key?: string): Promise<string[]> {
  return (await client.store.erase({ ...NOTES, ...(key !== undefined && { key: utf8(key) }) })).warnings;
}

function dateIn(warnings: string[]): number {
  expect(warnings).toEqual([expect.stringMatching(WARNING)]);
  return Date.parse(WARNING.exec(warnings[0]!)![1]!);
}

function passUntil(mesh: Mesh, ms: number): Promise<void> {
  return passDays(mesh, (ms - mesh.clock.now()) / DAY_MS);
}

/** Nodes and keeper do their periodic work before and after. */
async function passDays(mesh: Mesh, count: number): Promise<void> {
  await mesh.pass(TICK_WAIT_MS);
  mesh.skip(Math.round(count * DAY_MS));
  await mesh.pass(2 * TICK_WAIT_MS);
}
