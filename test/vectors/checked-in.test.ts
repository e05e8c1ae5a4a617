/** With `-u`, writes the files in `vectors/`. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { clocks, ids } from "./clocks.ts";
import { frames } from "./frames.ts";
import { intentions } from "./intentions.ts";
import { invites } from "./invites.ts";
import { keys } from "./keys.ts";
import { sums } from "./sums.ts";

const folder = join(import.meta.dirname, "../../vectors");

describe("the test vectors in the repository", () => {
  it.each(Object.entries({ intentions, clocks, ids, sums, invites, frames, keys }))(
    "are what the generator produces for %s",
    async (name, generate) => {
      const text = `${JSON.stringify(generate(), null, 2)}\n`;
      await expect(text).toMatchFileSnapshot(join(folder, `${name}.json`));
    },
  );
});
