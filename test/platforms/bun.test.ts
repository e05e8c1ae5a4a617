/** The packed libraries under Bun. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe } from "vitest";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { installInto, packed } from "./packed.ts";
import { addPrograms, itRunsPrograms, LIBRARIES } from "./shared-stories.ts";

const BUN = `@oven/bun-linux-${process.arch === "arm64" ? "aarch64" : "x64"}`;
const folder = suiteDirectory();
const project = join(folder, "project");
const withoutQuic = join(folder, "without-quic");
const bun = join(project, "node_modules", BUN, "bin/bun");

beforeAll(async () => {
  const libraries = await packed(folder, LIBRARIES);
  await installInto(project, [...libraries, `${BUN}@1.5.0`]);
  await installInto(withoutQuic, libraries);
  rmSync(join(withoutQuic, "node_modules/@chainsafe"), { recursive: true });
  for (const each of [project, withoutQuic]) addPrograms(each);
});

// Only TCP uses the runtime's cipher for the connection.
describe.each([
  ["QUIC", project],
  ["TCP", withoutQuic],
])("a program under Bun, over %s,", (_, own) => {
  itRunsPrograms(
    { project: own, command: (...words) => [bun, ...words], place: (cwd) => ({ cwd }) },
    project,
  );
});
