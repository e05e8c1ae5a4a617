import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { nativeDependencies } from "../../scripts/bundle/native-code.ts";

it("the repository, installed from its git URL, brings the native code that the command needs", () => {
  const manifest = readFileSync(join(import.meta.dirname, "../../package.json"), "utf8");
  const { optionalDependencies } = JSON.parse(manifest) as { optionalDependencies: Record<string, string> };
  const bundled = JSON.parse(
    readFileSync(join(import.meta.dirname, "../../apps/cli/dist/bundled.json"), "utf8"),
  );
  expect(optionalDependencies).toMatchObject(nativeDependencies(bundled as string[]));
});
