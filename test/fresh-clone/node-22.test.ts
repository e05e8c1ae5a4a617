import { it } from "vitest";
import { expectFirstCommandWorks, freshClone } from "./fresh-clone.ts";

it("the README's first command works with Node 22 and npm 11", async () => {
  await expectFirstCommandWorks(await freshClone({ node: 22, npm: 11 }));
});
