import { stripTypeScriptTypes } from "node:module";
import { expect, it } from "vitest";
import { erasableCode } from "../src/generate/erasable-code.ts";

it("a generated enum runs in Node, with negative numbers, aliases and the names of its numbers", async () => {
  const generated = `export enum Size {
    /**
     * @generated from protobuf enum value: SIZE_NONE = -1;
     */
    NONE = -1,
    BIG = 2,
    LARGE = 2
}`;
  const code = stripTypeScriptTypes(erasableCode(generated));
  expect({ ...(await import(`data:text/javascript,${encodeURIComponent(code)}`)) }).toEqual({
    Size: { NONE: -1, BIG: 2, LARGE: 2, "-1": "NONE", 2: "LARGE" },
  });
});
