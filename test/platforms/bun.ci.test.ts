/** The packed libraries under Bun. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { RunningProgram } from "../docs/running-program.ts";
import { suiteDirectory, temporaryDirectory } from "../harness/temporary-directory.ts";
import { installInto, packed } from "./packed.ts";
import { outputOf } from "./run-to-end.ts";
import {
  addPrograms,
  itRunsPrograms,
  itSharesTeams,
  LIBRARIES,
  lineOf,
  type Runtime,
} from "./shared-stories.ts";

const BUN = `@oven/bun-linux-${process.arch === "arm64" ? "aarch64" : "x64"}`;
const COMMAND = join(import.meta.dirname, "../../apps/cli/dist/lattice.js");
const folder = suiteDirectory();
const project = join(folder, "project");
const withoutQuic = join(folder, "without-quic");
const bun = join(project, "node_modules", BUN, "bin/bun");

beforeAll(async () => {
  const libraries = await packed(folder, LIBRARIES);
  await installInto(project, [...libraries, `${BUN}@1.5.0`]);
  addPrograms(project);
  cpSync(project, withoutQuic, { recursive: true, filter: (path) => !/@(chainsafe|oven)$/.test(path) });
});

function bunIn(own: string): Runtime {
  return { project: own, command: (...words) => [bun, ...words], place: (cwd) => ({ cwd }) };
}

describe("a program under Bun, over QUIC,", () => {
  itRunsPrograms(bunIn(project), project);
});

// Only TCP uses the runtime's cipher for the connection.
describe("a program under Bun, over TCP,", () => {
  itSharesTeams(bunIn(withoutQuic), project);
});

it("a command works on the socket of a program under Bun", async () => {
  const cwd = temporaryDirectory();
  await lineOf(new RunningProgram([bun, join(project, "wait-in-folder.mjs"), "data"], { cwd }), "ready");
  expect(await outputOf([process.execPath, COMMAND, "--data", "data", "get", "city"], { cwd })).toBe("Bern");
});
