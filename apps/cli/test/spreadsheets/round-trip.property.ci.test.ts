/** Any table goes through a modelled spreadsheet of any locale, or through a script, while others change it. */
import { seededRandom } from "@lattice/testkit";
import { expect, test } from "vitest";
import { effort, SEED } from "../../../../test/harness/effort.ts";
import { modelScript, plainScript } from "./model-script.ts";
import { modelSheet } from "./model-sheet.ts";
import { playRoundTrips } from "./round-trips.ts";
import { LOCALES } from "./sitting.ts";
import { drawKeyStory, drawScriptStory, drawStory, withoutEdits } from "./story.ts";
import { drawFragileStory, strangeSheet } from "./strange-sheet.ts";

test("exactly the edited cells change, or the import refuses", async () => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(12, 240) }, (_, at) =>
    drawStory(random, LOCALES[at % LOCALES.length]!),
  );
  expect((await playRoundTrips(stories, modelSheet)).length).toBeLessThan(0.75 * stories.length);
});

test("exactly the edited keys change, or the import refuses", async () => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(8, 160) }, (_, at) =>
    drawKeyStory(random, LOCALES[at % LOCALES.length]!),
  );
  expect((await playRoundTrips(stories, modelSheet)).length).toBeLessThan(stories.length / 2);
});

test.each([
  ["rows", drawStory],
  ["keys", drawKeyStory],
])("an export of %s that is saved untouched needs a flag only for rounded cells", async (_, draw) => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(6, 120) }, (_story, at) =>
    withoutEdits(draw(random, LOCALES[at % LOCALES.length]!)),
  );
  const reasons = (await playRoundTrips(stories, modelSheet)).flat();
  expect(reasons.filter((reason) => !LONG_NUMBER.test(reason))).toEqual([]);
});

test("a respelling that the import does not know is never stored", async () => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(6, 120) }, () => drawFragileStory(random, LOCALES[0]!));
  expect((await playRoundTrips(stories, strangeSheet)).length).toBeGreaterThan(0);
});

test("a script needs no flag for edits in the shape of the old texts", async () => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(3, 60) }, () => drawFragileStory(random, LOCALES[0]!));
  const reasons = (await playRoundTrips(stories, plainScript)).flat();
  expect(reasons.filter((reason) => !OTHER_SHAPE.test(reason))).toEqual([]);
});

test("a script changes exactly the edited cells, and needs a flag only for a doubtful one", async () => {
  const random = seededRandom(SEED);
  const stories = Array.from({ length: effort(6, 120) }, () => drawScriptStory(random));
  const refusals = await playRoundTrips(stories, modelScript);
  const unexplained = refusals
    .flat()
    .filter((reason) => !OPEN_SIGN.test(reason) && !OTHER_SHAPE.test(reason));
  expect(unexplained.filter((reason) => !isSwappedDate(reason))).toEqual([]);
});

/** A spreadsheet keeps 15 digits. */
const LONG_NUMBER = /^"[^"]*(\d{13}|E\+\d+)" in column "\w+" may be an edit/;
/** The stories also edit these texts into figures of another shape. */
const OTHER_SHAPE = /has made of "(A-1|\$1,200\.505|\$3\.125)"|column "mixed" may be an edit/;
/** `46.000` needs `--decimal`, unless another edit proves the sign. */
const OPEN_SIGN = /^"-?\d{1,3}\.\d{3}" in column "\w+" is ambiguous; --decimal point/;

/** An edit may happen to swap the day and the month of its date, which a sheet does too. */
function isSwappedDate(reason: string): boolean {
  const [cell, other] = Array.from(reason.matchAll(/\d+[-./]\d+[-./]\d+/g), ([date]) => date);
  const partsOf = (date: string): string => date.split(/\D/).toSorted().join();
  const isDoubt = /--(converted|date-order)/.test(reason);
  return isDoubt && cell !== undefined && other !== undefined && partsOf(cell) === partsOf(other);
}
