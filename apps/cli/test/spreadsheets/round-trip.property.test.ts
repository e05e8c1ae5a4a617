/** Any table goes through a modelled spreadsheet of any locale, while others change it. */
import { seededRandom } from "@lattice/testkit";
import { expect, test } from "vitest";
import { effort, SEED } from "../../../../test/harness/effort.ts";
import { modelSheet } from "./model-sheet.ts";
import { playRoundTrips } from "./round-trips.ts";
import { LOCALES } from "./sitting.ts";
import { drawStory } from "./story.ts";

test("exactly the edited cells change, or the import refuses, which is rare", async () => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(40, 240) }, (_, at) =>
    drawStory(random, LOCALES[at % LOCALES.length]!),
  );
  expect(await playRoundTrips(stories, modelSheet)).toBeLessThan(stories.length / 5);
});
