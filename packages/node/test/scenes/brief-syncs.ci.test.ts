/** The sync at a close, over a link so slow that it takes far longer than `BRIEF_SYNC_MS`. */
import { say } from "@lattice/model";
import { expect, it } from "vitest";
import { put, putFile } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { found, TEAM } from "./scene.ts";

const CONTENT = new Uint8Array(3 << 20).map((_, at) => at % 251);
const HALF_SENT = [expect.stringMatching(/^only this node has 1 file in "team" \(photo\)/)];

async function slowPair(mesh: Mesh): Promise<[Device, Device]> {
  const [ann, ben] = await found(mesh, ["writer"]);
  mesh.network.throttle("ann", "ben", 150);
  return [ann, ben];
}

const lastSync = async ({ node }: Device): Promise<string[]> =>
  (await node.lastSync()).map((each) => say(each));
const filesOf = async ({ client }: Device) => (await client.store.listFiles(TEAM)).files;

it.each(["sender", "receiver"])("the last sync of a file's %s goes on while the file moves", async (side) => {
  await using mesh = new Mesh();
  const [ann, ben] = await slowPair(mesh);
  await putFile(ann, "photo", CONTENT, "team");
  await mesh.until(async () => (await filesOf(ben)).length === 1);
  expect(await lastSync(side === "sender" ? ann : ben)).toEqual([]);
  expect(await filesOf(ben)).toMatchObject([{ here: true }]);
});

it("it goes on while writes move", async () => {
  await using mesh = new Mesh();
  const [ann, ben] = await slowPair(mesh);
  for (let count = 0; count < 50; count++) await put(ann, `k${count}`, "v".repeat(60_000), "team");
  expect(await lastSync(ann)).toEqual([]);
  expect(ben.node.open("team").state!.digest()).toEqual(ann.node.open("team").state!.digest());
});

it("it gives up when nothing moves any more, and names the file", async () => {
  await using mesh = new Mesh();
  const [ann] = await slowPair(mesh);
  await putFile(ann, "photo", CONTENT, "team");
  const syncing = lastSync(ann);
  await mesh.pass(7_000);
  mesh.network.throttle("ann", "ben", 1);
  expect(await syncing).toEqual(HALF_SENT);
});

it("it names the file if the peer goes away in the middle", async () => {
  await using mesh = new Mesh();
  const [ann] = await slowPair(mesh);
  await putFile(ann, "photo", CONTENT, "team");
  const syncing = lastSync(ann);
  await mesh.pass(7_000);
  await mesh.device("ben").stop();
  expect(await syncing).toEqual(HALF_SENT);
});

it("a node in a hurry does not wait for the file", async () => {
  await using mesh = new Mesh();
  const [ann] = await slowPair(mesh);
  await putFile(ann, "photo", CONTENT, "team");
  ann.node.hurryIf(() => true);
  expect(await lastSync(ann)).toEqual(HALF_SENT);
});
