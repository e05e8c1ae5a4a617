/** An app in Node warns of the options that it ignores. */
import { folderDevice } from "@lattice/runtime";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { defineApp, table } from "../../src/index.ts";

const app = defineApp({ tables: { tasks: table({ title: z.string() }) } });
const newDevice = () => folderDevice(temporaryDirectory(), { listen: [] });

function collectWarnings(): string[] {
  const lines: string[] = [];
  const warn = vi.spyOn(console, "warn").mockImplementation((line: string) => void lines.push(line));
  onTestFinished(() => warn.mockRestore());
  return lines;
}

it("says once where an option of the node belongs, and goes on", async () => {
  const warnings = collectWarnings();
  const options = { device: newDevice(), listen: [] };
  const created = await app.create("flat", options);
  onTestFinished(() => created.close());
  const resumed = await app.resume(options);
  onTestFinished(() => resumed?.close());
  expect(resumed?.id).toBe(created.id);
  expect(warnings).toEqual([
    'Lattice: an app has no option "listen", and ignores it; to set options of the node, pass { device: folderDevice(folder, options) }',
  ]);
});

it("names the nearest option, also for the default place", () => {
  const warnings = collectWarnings();
  app.on({ foldr: "data" } as object);
  expect(warnings).toEqual(['Lattice: an app has no option "foldr", and ignores it; did you mean "folder"?']);
});

it("is silent about known options, and about those without a value", async () => {
  const warnings = collectWarnings();
  const options = { device: newDevice(), store: "flat", remember: true, name: "laptop", web: undefined };
  expect(await app.start(options)).toBeUndefined();
  expect(warnings).toEqual([]);
});
