import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { readPlaces } from "../../scripts/layers.ts";
import { root } from "../../scripts/run.ts";

const places = readPlaces();
const drawn = [...places.values()].filter(({ folder }) => /^(apps|packages)\//.test(folder));
const read = (file: string) => readFileSync(join(root, file), "utf8");

/** The name of a package in the drawing: its own, or that of its group. */
const labelOf = (folder: string) => /^(?:packages\/)?([^/]+\/?)/.exec(folder)![1]!;

it("each line of the drawing in ARCHITECTURE.md imports only from the lines below it", () => {
  const lines = /```text\n([^`]*)\n```/.exec(read("ARCHITECTURE.md"))![1]!.split("\n");
  const layers = lines.map((line) => line.split(/ {3,}/)[0]!.split("  "));
  expect(layers.flat().sort()).toEqual([...new Set(drawn.map(({ folder }) => labelOf(folder)))].sort());

  const lineOf = (label: string) => layers.findIndex((labels) => labels.includes(label));
  const upwards = drawn.flatMap(({ name, folder, allowed }) =>
    [...allowed]
      .filter((used) => {
        const from = labelOf(folder);
        const to = labelOf(places.get(used)!.folder);
        return from !== to && lineOf(to) <= lineOf(from);
      })
      .map((used) => `${name} imports ${used}`),
  );
  expect(upwards).toEqual([]);
});

it("each package has a README, and the README of its folder links to it", () => {
  const packages = drawn.filter(({ folder }) => folder.startsWith("packages/"));
  const missing = packages.filter(
    ({ name, folder }) =>
      !existsSync(join(root, folder, "README.md")) ||
      !read(join(dirname(folder), "README.md")).includes(`[${name}](${name})`),
  );
  expect(missing.map(({ folder }) => folder)).toEqual([]);
});
