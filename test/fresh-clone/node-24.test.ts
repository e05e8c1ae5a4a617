import { it } from "vitest";
import { expectFirstCommandWorks, freshClone } from "./fresh-clone.ts";

it("the README's first command works with Node 24 and npm 12", async () => {
  await expectFirstCommandWorks(await freshClone({ node: 24, npm: 12 }));
});
