/** The kernel and a node read each other's exports. */
import { createReadStream, writeFileSync } from "node:fs";
import { join } from "node:path";
import { importExport } from "@lattice/api/backup";
import { exportStore, openStore, recreateStore, restoreStore, resumeWrites } from "@lattice/kernel";
import { kvstore, mapOf } from "@lattice/kvstore";
import { idText, utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { openMap, openRuntime } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";

const LOCAL = { listen: [{ host: "127.0.0.1" }], serve: false };

async function exportIn(directory: string, store: string): Promise<string> {
  await using node = await openRuntime({ dataDirectory: directory, ...LOCAL });
  const parts: Uint8Array[] = [];
  for await (const { data } of node.client.store.export({ store })) parts.push(data);
  const file = join(dataDirectory(), "node.lattice");
  writeFileSync(file, Buffer.concat(parts));
  return file;
}

test("a node imports a program's backup, and a program restores the node's", async () => {
  const file = join(dataDirectory(), "program.lattice");
  await using first = await openStore({ directory: dataDirectory(), type: kvstore });
  await mapOf(first.methods).set("city", "Bern");
  await exportStore(first, file);
  const directory = dataDirectory();
  {
    await using node = await openRuntime({ dataDirectory: directory, ...LOCAL });
    expect((await importExport(node.client, createReadStream(file))).store.id).toEqual(first.id);
  }
  const back = await exportIn(directory, idText(first.id));
  await using restored = await restoreStore(back, { directory: dataDirectory(), type: kvstore });
  expect(await mapOf(restored.methods).get("city")).toBe("Bern");
});

test("a program makes no backup or copy that would lack a child store", async () => {
  const options = { directory: dataDirectory(), type: kvstore };
  const first = await openStore(options);
  await first.methods.put({ key: utf8("city"), value: utf8("Bern") });
  await first.close();
  {
    await using node = await openRuntime({ dataDirectory: options.directory, ...LOCAL });
    await node.client.store.create({ name: "drafts", parent: idText(first.id) });
  }
  const file = await exportIn(options.directory, idText(first.id));
  const elsewhere = { directory: dataDirectory() };
  await expect(restoreStore(file, { ...elsewhere, type: kvstore })).rejects.toThrow("importExport");
  await using store = await openStore(options);
  await expect(exportStore(store, `${file}.2`)).rejects.toThrow("has child stores");
  await expect(recreateStore(store, elsewhere)).rejects.toThrow("has child stores");
});

test("a directory with the stored mark of a restore takes no writes, and starts no node", async () => {
  const options = { directory: dataDirectory(), type: kvstore };
  await (await openStore(options)).close();
  writeFileSync(join(options.directory, "restored"), `${"ab".repeat(32)}\n`);
  await expect(openMap(options.directory, LOCAL)).rejects.toThrow("comes from a backup");
  {
    await using store = await openStore(options);
    await expect(mapOf(store.methods).set("city", "Bern")).rejects.toThrow("comes from a backup");
    await resumeWrites(store);
  }
  await using map = await openMap(options.directory, LOCAL);
  await map.set("city", "Bern");
});
