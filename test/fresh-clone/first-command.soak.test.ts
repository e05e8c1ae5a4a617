/** Only soak runs this file, because it takes over two minutes alone. */
import { it } from "vitest";
import { expectFirstCommandWorks, freshClone, shell } from "./fresh-clone.ts";

it.each([
  { node: 20, npm: 10 },
  { node: 22, npm: 11 },
])("the README's first command works with Node $node and npm $npm", async (versions) => {
  await expectFirstCommandWorks(await freshClone(versions));
});

it("the README's first command works with Node 24 and npm 12, also after a needless `npm install`", async () => {
  const clone = await freshClone({ node: 24, npm: 12 });
  await expectFirstCommandWorks(clone);
  // npm may also give up on pnpm's links halfway.
  await shell('npm install; rm -r "$XDG_DATA_HOME/lattice"', clone);
  await expectFirstCommandWorks(clone);
});
