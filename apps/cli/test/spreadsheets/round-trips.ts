/** Plays stories with the real export and import, and asserts that exactly the edited cells change, or none. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { RealNode } from "../real-node.ts";
import { cellsOf } from "./model-sheet.ts";
import { keysIn, tableIn, type Place } from "./places.ts";
import type { Spreadsheet } from "./sitting.ts";
import type { Edit, Row, Story } from "./story.ts";

/** A cell that an import refuses. `row` is an index in the story's rows. */
interface Refused {
  readonly row: number;
  readonly reason: string;
}

/** Returns the reasons of each import that needed a flag, one for each refused cell. */
export async function playRoundTrips(
  stories: readonly Story[],
  spreadsheet: Spreadsheet,
): Promise<string[][]> {
  await using node = await RealNode.open();
  await node.answer("store create main --root --type rows");
  const folder = temporaryDirectory();
  const trips = [];
  for (const [at, story] of stories.entries()) {
    const place = story.isOfKeys ? await keysIn(node) : tableIn(node, `t${at}`);
    trips.push(new RoundTrip(story, { node, place, path: join(folder, `${at}.csv`) }));
  }

  const exports = [];
  for (const trip of trips) exports.push({ csv: await trip.export(), sitting: trip.story.sitting });
  const saved = await spreadsheet(exports);
  const reasons = [];
  for (const [at, trip] of trips.entries()) reasons.push(await trip.import(saved[at]!));
  return reasons.filter((each) => each.length > 0);
}

class RoundTrip {
  readonly story: Story;
  readonly #node: RealNode;
  readonly #place: Place;
  readonly #path: string;

  constructor(story: Story, { node, place, path }: { node: RealNode; place: Place; path: string }) {
    this.story = story;
    this.#node = node;
    this.#place = place;
    this.#path = path;
  }

  async export(): Promise<string> {
    const { rows, concurrent } = this.story;
    await this.#place.load(rows);
    await this.#node.answer(["store export", this.#path, ...this.#place.flags].join(" "));
    if (concurrent.length > 0) await this.#place.load(withEdits(rows, concurrent));
    return readFileSync(this.#path, "utf8");
  }

  /** Returns the reasons of a refusal. After one, the flags that it names must lead to the right result. */
  async import(saved: string): Promise<string[]> {
    const { rows, concurrent, sitting, flags } = this.story;
    writeFileSync(this.#path, saved, sitting.isWestern ? "latin1" : "utf8");
    const encoding = sitting.isWestern ? ["--encoding", "windows-1252"] : [];
    const command = ["store", "import", this.#path, ...this.#place.flags, ...flags, ...encoding];
    const { err } = await this.#node.run(command);
    const context = `${JSON.stringify(this.story)}\n${saved.replace(/b2\.\S+/g, "")}\n${err}`;
    const refused = err.includes("nothing was imported") ? refusedIn(err) : [];
    if (refused.length > 0) {
      expect(await this.#place.rows(), context).toEqual(withEdits(rows, concurrent));
      for (const { reason } of refused)
        expect(reason, context).toMatch(
          /^".+" in column "\w+" .*--(decimal|date-order|years-from|converted)/,
        );
      const { decimal, order } = sitting.locale;
      const spelling = ["--decimal", decimal === "." ? "point" : "comma", "--date-order", order];
      await this.#node.run([...command, ...spelling, "--years-from", "1950", "--converted", "keep"]);
    }
    const stored = await this.#place.rows();
    expect(stored, context).toEqual(this.#meant({ stored, saved, refused }));
    return refused.map(({ reason }) => reason);
  }

  /** Returns the right result. If an edit has several right values, it takes the stored one. */
  #meant({ stored, saved, refused }: { stored: Row[]; saved: string; refused: Refused[] }): Row[] {
    const { rows, edits, concurrent, sitting, flags } = this.story;
    const [header, ...lines] = cellsOf(saved, sitting.delimiter);
    // `--converted keep` leaves out the cells that the refusal has named, even real edits.
    const isLeftOut = ({ row, field }: Edit): boolean =>
      refused.some((each) => each.row === row && each.reason.includes(`column "${field}" may be an edit`));
    const written = edits
      .filter((edit) => !isLeftOut(edit))
      .map((edit) => {
        const { row, field, value, isText, forms = [] } = edit;
        const others: Edit["value"][] = [
          ...forms,
          ...(isText || flags.includes(field) ? [lines[row]![header!.indexOf(field)]] : []),
        ];
        const found = stored[row]?.[field];
        return value !== undefined && others.includes(found) ? { ...edit, value: found } : edit;
      });
    // If both sides have changed a cell, the store's value stays.
    const changes = concurrent.filter(({ row, field, value }) => value !== rows[row]![field]);
    return withEdits(rows, [...written, ...changes]);
  }
}

function refusedIn(err: string): Refused[] {
  return [...err.matchAll(/^warning: .*?: line (\d+): (.+)/gm)].flatMap(([, line, text]) =>
    text!.split("; also, ").map((reason) => ({ row: Number(line) - 2, reason })),
  );
}

function withEdits(rows: readonly Row[], edits: readonly Edit[]): Row[] {
  const edited = rows.map((row) => ({ ...row }));
  for (const { row, field, value } of edits) {
    const fields = (edited[row] ??= {});
    if (value === undefined) delete fields[field];
    else fields[field] = value;
  }
  return edited;
}
