/** Only soak runs this file, because it needs Debian's `libreoffice-calc`. */
import { seededRandom } from "@lattice/testkit";
import { versionOf } from "@lattice/testkit/clusters";
import { expect, test } from "vitest";
import { SEED } from "../../../../test/harness/effort.ts";
import { libreOffice } from "./libreoffice.ts";
import { cellsOf, modelSheet } from "./model-sheet.ts";
import { playRoundTrips } from "./round-trips.ts";
import { LOCALES, type Spreadsheet } from "./sitting.ts";
import { drawKeyStory, drawStory } from "./story.ts";
import { untouchedStory } from "./strange-sheet.ts";

const STORY_COUNT = 45;

/** CI has only the model, so it must save the same cells. */
const besideModel: Spreadsheet = async (exports) => {
  const saved = await libreOffice(exports);
  const modelled = await modelSheet(exports);
  for (const [at, { sitting }] of exports.entries()) {
    const { delimiter } = sitting;
    expect.soft(cellsOf(modelled[at]!, delimiter)).toEqual(cellsOf(saved[at]!, delimiter));
  }
  return saved;
};

test.for(LOCALES)("LibreOffice in $tag changes exactly the edited cells", async (locale, { skip }) => {
  skip(versionOf("soffice", "--version") === undefined, "LibreOffice is not installed");
  const random = seededRandom(SEED + LOCALES.indexOf(locale));
  const stories = Array.from({ length: STORY_COUNT }, (_, at) =>
    (at % 3 === 2 ? drawKeyStory : drawStory)(random, locale),
  );
  expect((await playRoundTrips(stories, besideModel)).length).toBeLessThan(0.75 * STORY_COUNT);
});

test.for(LOCALES)("LibreOffice in $tag damages no untouched text", async (locale, { skip }) => {
  skip(versionOf("soffice", "--version") === undefined, "LibreOffice is not installed");
  const sitting = { locale, detectsDates: false, formats: new Map(), typed: [], delimiter: "," } as const;
  const sittings = [sitting, { ...sitting, detectsDates: true }, { ...sitting, isWestern: true }];
  const refusals = await playRoundTrips(sittings.map(untouchedStory), libreOffice);
  // "Detect special numbers" cuts some figures, and Windows-1252 loses letters.
  expect(refusals.length).toBe(2);
  for (const reason of refusals.flat())
    expect(reason).toMatch(/column "(clock|code|cost|micro|rate|sold|city)"/);
});
