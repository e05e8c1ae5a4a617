import { homedir, platform } from "node:os";
import { join } from "node:path";
import { defaultDataDirectory as ofRuntime, socketPath as socketOfRuntime } from "@lattice/runtime";
import { expect, test } from "vitest";
import { defaultDataDirectory, socketPath } from "../src/data-directory.ts";

test.each([
  {},
  { LATTICE_DATA: "/a" },
  { LATTICE_DATA: "" },
  { XDG_DATA_HOME: "/x" },
  { XDG_DATA_HOME: "" },
  { XDG_DATA_HOME: "x" },
  { LATTICE_DATA: "/a", XDG_DATA_HOME: "/x" },
])("the command line and the runtime agree on the data directory with %j", (env) => {
  expect(defaultDataDirectory(env)).toBe(ofRuntime(env));
});

test.skipIf(platform() !== "linux")(
  "a relative XDG_DATA_HOME is ignored, as its specification requires",
  () => {
    expect(defaultDataDirectory({ XDG_DATA_HOME: "data" })).toBe(join(homedir(), ".local/share/lattice"));
    expect(defaultDataDirectory({ XDG_DATA_HOME: "/data" })).toBe("/data/lattice");
  },
);

test("the command line and the runtime agree on the socket", () => {
  expect(socketPath("/data")).toBe(socketOfRuntime("/data"));
});
