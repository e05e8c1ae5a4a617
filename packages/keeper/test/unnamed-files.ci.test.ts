/**
 * A keeper cannot see which writes name a file, so it frees one only if no write can. These are the cases in which a file
 * outlasts an erasure. They are why no copy of the rows may be kept as a file (decision 10).
 */
import { concatBytes, utf8, type FileRef } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { put } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../test/harness/nodes/steps.ts";
import { DAY_MS, fileBytesOn, TICK_WAIT_MS } from "./kept-team.ts";
import { founded, NOTES } from "./scene.ts";

const SECRET = utf8("hunter2");

describe("a file that no write names", () => {
  it("leaves the keeper within two weeks of an erasure", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, file } = await withFile(mesh);
    await deposit(mesh, ann, file);
    await ann.client.store.erase(NOTES);
    await passWeeks(mesh, 2);
    expect(await fileBytesOn(mesh, ann.node.open("team"))).toBe(0);
  });

  it.each<[string, (mesh: Mesh, scene: Scene) => Promise<void>]>([
    [
      "a write follows within an hour of the request",
      async (mesh, { ann, file }) => {
        await deposit(mesh, ann, file);
        await ann.client.store.erase(NOTES);
        await put(ann, "rent");
      },
    ],
    [
      "an offline member has written before the erasure",
      async (mesh, { ann, ben, file }) => {
        await deposit(mesh, ann, file);
        mesh.skip(2 * DAY_MS);
        mesh.cut(ben, ann, mesh.keeper());
        await put(ben, "rent");
        await mesh.pass(5_000);
        await ann.client.store.erase(NOTES);
        mesh.heal(ben, ann, mesh.keeper());
      },
    ],
    [
      "the request comes from an admin that has not heard of the erasure",
      async (mesh, { ann, ben, file }) => {
        mesh.cut(ben, ann, mesh.keeper());
        await ben.client.store.erase({ ...NOTES, force: true });
        await mesh.pass(5_000);
        await deposit(mesh, ann, file);
        mesh.heal(ben, ann, mesh.keeper());
      },
    ],
  ])("stays until the next checkpoint if %s", async (_, erase) => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const scene = await withFile(mesh);
    const { ann, ben, file, invite } = scene;
    await erase(mesh, scene);
    await passWeeks(mesh, 10);
    await ben.stop();
    const cara = await invite("cara", "reader");
    await ann.stop();
    expect(await read(cara, file)).toEqual(SECRET);
    await ann.start();
    await mesh.pass(TICK_WAIT_MS);
    await ann.client.store.erase(NOTES);
    await passWeeks(mesh, 2);
    expect(await fileBytesOn(mesh, ann.node.open("team"))).toBe(0);
  });
});

type Scene = Awaited<ReturnType<typeof withFile>>;

async function withFile(mesh: Mesh) {
  const { ann, invite } = await founded(mesh, { windowMs: 30 * DAY_MS });
  const ben = await invite("ben", "admin");
  const files = await ann.node.filesToWrite(ann.node.open("notes"));
  const file = await files.addFile(BigInt(SECRET.length), [await files.addChunk(SECRET)]);
  return { ann, ben, file, invite };
}

async function deposit(mesh: Mesh, { node }: Device, file: FileRef): Promise<void> {
  const { copies } = await node.files!.of(node.open("notes"));
  await mesh.until(
    async () => (await copies.ask(mesh.keeper().self, [file], { keep: true })).held.length > 0,
  );
  await mesh.pass(1_000);
}

async function read({ node }: Device, file: FileRef): Promise<Uint8Array> {
  const { fetcher } = await node.files!.of(node.open("notes"));
  return concatBytes(...(await allOf(fetcher.read(file, { signal: new AbortController().signal }))));
}

async function passWeeks(mesh: Mesh, count: number): Promise<void> {
  await mesh.pass(TICK_WAIT_MS);
  for (let week = 0; week < count; week++) {
    mesh.skip(7 * DAY_MS);
    await mesh.pass(2 * TICK_WAIT_MS);
  }
}
