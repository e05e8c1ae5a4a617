import { it } from "vitest";
import { expectFirstCommandWorks, freshClone } from "./fresh-clone.ts";

it("the README's first command works with Node 20 and npm 10", async () => {
  await expectFirstCommandWorks(await freshClone({ node: 20, npm: 10 }));
});
