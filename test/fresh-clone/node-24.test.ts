import { it } from "vitest";
import { expectFirstCommandWorks, freshClone, shell } from "./fresh-clone.ts";

it("the README's first command works with Node 24 and npm 12, also after a needless `npm install`", async () => {
  const clone = await freshClone({ node: 24, npm: 12 });
  await expectFirstCommandWorks(clone);
  // npm may also give up on pnpm's links halfway.
  await shell('npm install; rm -r "$XDG_DATA_HOME/lattice"', clone);
  await expectFirstCommandWorks(clone);
});
