import { globSync, rmSync } from "node:fs";
import { join } from "node:path";
import { folderDevice } from "@lattice/runtime";
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { defineApp, file, table } from "../../src/index.ts";

const album = defineApp({ tables: { photos: table({ image: file() }) } });
const deviceIn = (folder: string) =>
  folderDevice(folder, { listen: [{ host: "127.0.0.1" }], discovery: false, portMapping: false });
const blobsIn = (folder: string) =>
  globSync("**/files/*", { cwd: folder })
    .filter((path) => /[0-9a-f]{64}$/.test(path))
    .sort();

it.each(["confirmed", "synced"] as const)(
  "%s() gives a connected member the files again that it has lost since it confirmed them",
  async (wait) => {
    const bensFolder = temporaryDirectory();
    const ann = await album.create("album", { device: deviceIn(temporaryDirectory()) });
    onTestFinished(() => ann.close());
    const ben = await album.join(await ann.invite(), { device: deviceIn(bensFolder) });
    onTestFinished(() => ben.close());
    await ann.tables.photos.insert({ image: await ann.upload(new Blob(["a heron"])) });
    await ann.confirmed();
    await ben.synced();
    const blobs = blobsIn(bensFolder);
    expect(blobs).toHaveLength(2);

    for (const blob of blobs) rmSync(join(bensFolder, blob));
    await ann[wait]();
    expect(blobsIn(bensFolder)).toEqual(blobs);
  },
);
