/** `emptyTrash` warns if the keeper may hold the file of an erased row, and the advice frees it. */
import { LocalDevice } from "@lattice/handle/host";
import { toHex } from "@lattice/model";
import { DAY_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import { expect, it, vi } from "vitest";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { defineApp, file, table } from "../../src/index.ts";
import { MESH_OPTIONS } from "../mesh-app.ts";

it("warns once of a wrong upload, which a second call frees", async () => {
  using warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  await using mesh = new Mesh({ ...MESH_OPTIONS, hasKeeperDirectories: true });
  const keeper = mesh.keeper();
  keeper.start();
  const node = await mesh.node("ann");
  const running = { node, close: async () => undefined };
  const device = new LocalDevice({ start: async () => running, erase: () => undefined });
  const app = defineApp({ tables: { scans: table({ image: file() }) } });
  const team = await app.create({ name: "flat", token: keeper.token(), device });
  const upload = async (bytes: number): Promise<string> => {
    const id = await team.tables.scans.insert({
      image: await team.upload(new Blob([new Uint8Array(bytes)])),
    });
    await mesh.pass(5_000);
    return id;
  };
  const keptBytes = (): Promise<number> => keeper.site.fileBytes(toHex(node.open("flat").genesisHash));

  await team.tables.scans.delete(await upload(50_000));
  warn.mockClear();
  await team.emptyTrash();
  await upload(10_000);
  mesh.skip(8 * DAY_MS);
  await mesh.pass(2 * MINUTE_MS);
  expect(await keptBytes()).toBeGreaterThan(60_000);

  await team.emptyTrash();
  await mesh.pass(2 * MINUTE_MS);
  expect(Math.floor((await keptBytes()) / 10_000)).toBe(1);
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/^Lattice: a keeper may hold erased files, .*: erase again after \d{4}-/)],
  ]);
  await team.close();
});
