import { expect, it } from "vitest";
import { findLocalPath } from "../../scripts/package/local-paths.ts";

it.each([
  ['import "/src/scripts/a.ts";', "/src/scripts/a.ts"],
  ["// plugin:/home/a+b (c)/x", "/home/a+b (c)/x"],
  ['"file:///src"', "/src"],
  ["// plugin:/other/checkout/node_modules/.pnpm/a@1/a.js", "/other/checkout/node_modules/.pnpm/a@1/a.js"],
  ["packages/store/src/index.ts ../src/a.ts /srcs /src-2", undefined],
  ["// ../../node_modules/.pnpm/a@1/a.js", undefined],
  ["1 / 2", undefined],
])("in %s, the path of this machine is %s", (text, expected) => {
  expect(findLocalPath(text, ["/src", "/home/a+b (c)", "/"])).toBe(expected);
});

it.each(["C:\\my code", "C:\\\\my code", "C:/my code"])("finds a folder of Windows as %s", (path) => {
  expect(findLocalPath(`"${path}"`, ["C:\\my code"])).toBe(path);
});
