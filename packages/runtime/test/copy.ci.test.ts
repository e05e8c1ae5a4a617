/** Copies of stores with files, through the client. */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { downloadFile, methodsOfStore, uploadFile } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { formatStoreId, utf8, type FileRef } from "@lattice/model";
import { expect, it } from "vitest";
import { openRuntime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

it.each(["missing", "damaged"])(
  "a copy names a %s file, and goes on only if that is accepted",
  async (how) => {
    await using runtime = await openRuntime({
      dataDirectory: dataDirectory(),
      listen: [{ host: "127.0.0.1" }],
      serve: false,
    });
    const { client, node } = runtime;
    const store = formatStoreId(
      (await node.createStore({ name: "team", type: "", parent: undefined })).row.id,
    );
    const put = async (key: string): Promise<FileRef> => {
      const file = await uploadFile(client, { store, content: [utf8(`content of ${key}`)] });
      await methodsOfStore(client, { store, service: KvStoreClient }).put({ key: utf8(key), file });
      return file;
    };
    await put("lost.jpg");
    const stores = join(runtime.dataDirectory, "stores");
    for (const found of readdirSync(join(stores, store, "files"), { recursive: true, withFileTypes: true })) {
      if (!found.isFile() || found.name.endsWith(".json")) continue;
      if (how === "missing") rmSync(join(found.parentPath, found.name));
      else writeFileSync(join(found.parentPath, found.name), "nonsense");
    }
    const kept = await put("kept.jpg");

    const lack = 'the content of 1 file in "team" that no member online has ("lost.jpg")';
    await expect(client.store.copy({ store, name: "copy" })).rejects.toThrow(lack);
    expect([node.entries().length, readdirSync(stores)]).toEqual([1, [store]]);
    const { warnings } = await client.store.copy({ store, name: "copy", acceptIncomplete: true });
    expect(warnings).toEqual([`the copy lacks ${lack}`]);
    let content = "";
    for await (const part of downloadFile(client, { store: "copy", file: kept }))
      content += Buffer.from(part).toString();
    expect(content).toBe("content of kept.jpg");
  },
);
