import { readFileSync } from "node:fs";
import { transform } from "esbuild";
import { expect, it } from "vitest";
import type * as Base from "../src/routes/base.ts";

/** Returns the module as a bundler leaves it. */
async function under(base: string | undefined): Promise<typeof Base> {
  const source = readFileSync(new URL("../src/routes/base.ts", import.meta.url), "utf8");
  const env = base === undefined ? "undefined" : JSON.stringify({ BASE_URL: base });
  const { code } = await transform(source, { loader: "ts", define: { "import.meta.env": env } });
  return (await import(`data:text/javascript,${encodeURIComponent(code)}`)) as typeof Base;
}

it.each(["/club/", "/club"])("adds the base %s to paths, and takes it off again", async (base) => {
  const { withBase, withoutBase } = await under(base);
  expect(["/", "/tasks/7", "/club/7"].map(withBase)).toEqual(["/club/", "/club/tasks/7", "/club/club/7"]);
  expect(["/club", "/club/", "/club/tasks/7", "/clubs"].map(withoutBase)).toEqual([
    "/",
    "/",
    "/tasks/7",
    "/clubs",
  ]);
  const others = ["https://example.org/club/7", "//example.org/7", "?tab=2", "#top", "tasks"];
  expect(others.map(withBase)).toEqual(others);
});

it.each(["/", undefined, "./", "https://cdn.example.org/club/"])(
  "leaves paths alone with the base %s",
  async (base) => {
    const { withBase, withoutBase } = await under(base);
    const paths = ["/", "/club/7"];
    expect([paths.map(withBase), paths.map(withoutBase)]).toEqual([paths, paths]);
  },
);
