/** Sets up the situation of each story in the task pages, runs its steps, and compares their output. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { keeperToken, openKeeper } from "../../packages/runtime/src/keeper/index.ts";
import { IN_PROCESS, newNode, temporaryDirectory, type Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import type { ConsoleBlock } from "./console-blocks.ts";
import { blocksOf, runBlock } from "./team-transcript.ts";

/** Times, addresses, and counts that include a node's own bookkeeping. A page shows examples of them. */
const VARYING = /\d{4}-\d\d-\d\dT[\d:.]+Z|keeper\.example\.org|\d+(?= kept)|(?<=covers )\d+/g;

/** For each page, the headings at which its stories begin. */
const headingsByPage = new Map<string, string[]>();

section("use/teams", "Create the team", async (story) => {
  await story.next(3);
  await story.shows("ben", "team list", /admin/);
  await story.next();
});

section("use/account", "Add a device", async (story) => {
  await story.createTeam();
  await story.run("tablet", "team create garden");
  await story.next(2);
});

section("use/account", "Keep your phrase", async (story) => {
  await story.createTeam();
  await story.next(2);
  await story.shows("laptop", "account status", /saved +yes/);
  await story.run("new", "account recover keeper.example.org --phrase-file new-phrase.txt");
  await story.shows("new", "get rent", /^900$/);
});

section("use/teams", "Remove a member", async (story) => {
  await story.createTeam("ben");
  await story.next(2);
  await story.shows("laptop", "get power", /^65$/);
});

section("use/recover", "A device is lost or stolen", async (story) => {
  await story.run("laptop", "team create flat");
  await story.run("laptop", "account rename ann");
  await story.run("laptop", "account phrase --save-phrase phrase.txt");
  for (const name of ["desktop", "phone"])
    await story.run(name, `account join ${await story.run("laptop", "account link --no-wait")} --yes`);
  await story.run("laptop", "put rent 900 --wait all");
  await story.stop("laptop");
  const synced = await story.run("desktop", "store sync --team flat");
  expect(synced).toMatch(/phone.*in sync/);
  expect(synced).toMatch(/laptop.*unreachable/);
  await story.next(2);
  await story.run("phone", "put power 60 --wait all");
  expect(await story.run("new", "get power")).toBe("60");
  await story.shows("desktop", "account status", /saved +on your devices.*new/);
});

section("use/recover", "If it was stolen", async (story) => {
  await story.createTeam("ben");
  const link = await story.run("laptop", "account link --save-phrase phrase.txt --no-wait");
  await story.run("phone", `account join ${link} --yes`);
  await story.shows("phone", "get rent", /^900$/);
  await story.markTime();
  await story.next();
  await story.stop("phone");
  await story.next();
});

section("use/recover", "All devices are lost", async (story) => {
  await story.createTeam();
  await story.run("laptop", "account phrase --save-phrase phrase.txt");
  await story.shows("laptop", "account status", /saved +yes/);
  await story.stop("laptop");
  await story.next(2);
  expect(await story.run("new", "get rent")).toBe("900");
});

section("use/recover", "No admin is left", async (story) => {
  await story.createTeam("ben");
  await story.stop("laptop");
  await story.next();
  await story.shows("new", "get rent", /^900$/);
});

section("use/teams", "Leave a team", async (story) => {
  await story.createTeam("ben");
  await story.run("ben", "account phrase --save-phrase bens.txt");
  await story.next(3);
});

section("use/undo", "Undo a mistake", async (story) => {
  await story.createTeam("ben");
  await story.run("laptop", "put bills/power 60");
  await story.run("laptop", "put bills/water 25 --wait ben");
  await story.markTime();
  await story.next(4);
});

section("use/history", "Keep only a window", (story) => story.next(2));

section("use/history", "Erase a secret", async (story) => {
  await story.createTeam("ben");
  await story.next(2);
  // A later write arrives only after Ben's node has followed the erasure.
  await story.run("laptop", "put rent 900 --wait ben");
  await story.next();
});

section("internals/repair-a-checkpoint", "Repair a checkpoint", async (story) => {
  await story.createTeam("ben");
  await story.run("laptop", "store create sensors --parent flat --window 1s");
  await story.run("laptop", "--store sensors put kitchen 21 --wait ben");
  for (const name of ["laptop", "ben"]) await story.run(name, "--store sensors store archive-for forever");
  await until(async () => {
    await story.run("laptop", "--store sensors store prune");
    expect(await story.run("laptop", "--store sensors store activity")).not.toContain("kitchen");
  });
  await story.next();
  await story.shows("ben", "--store sensors store activity", /kitchen/);
});

/** Tests the story that begins at a heading, and lasts until the next story of that page. */
function section(page: string, heading: string, follow: (story: Story) => Promise<void>): void {
  const path = `docs/${page}.md`;
  headingsByPage.set(path, [...(headingsByPage.get(path) ?? []), heading]);
  it(`${path} shows what the steps of "${heading}" print`, async () => {
    const dataDirectory = temporaryDirectory();
    const papers = temporaryDirectory();
    const listen = [{ host: "127.0.0.1", port: 0 }];
    const keeper = await openKeeper({ dataDirectory, listen, browsers: false });
    onTestFinished(() => keeper.close());
    const story = new Story(blocksOfStory(path, heading), {
      "latticekeeper1…": keeperToken({ dataDirectory, account: "ann" }),
      "keeper.example.org": keeper.addresses[0]!,
      "phrase.txt": join(papers, "phrase.txt"),
      "new-phrase.txt": join(papers, "new-phrase.txt"),
      "bens.txt": join(papers, "bens.txt"),
    });
    await follow(story);
    expect(story.remaining).toEqual([]);
  });
}

/** The first story of a page also gets the blocks above its heading, so that every block is run. */
function blocksOfStory(path: string, heading: string): ConsoleBlock[] {
  const lines = readFileSync(new URL(`../../${path}`, import.meta.url), "utf8").split("\n");
  const lineOf = (title: string): number => lines.findIndex((line) => /^#+ (.*)/.exec(line)?.[1] === title);
  const start = lineOf(heading);
  expect(start, `the heading "${heading}"`).not.toBe(-1);
  const starts = headingsByPage
    .get(path)!
    .map(lineOf)
    .toSorted((left, right) => left - right);
  return blocksOf(path).filter(({ line }) => (starts.findLast((each) => each < line) ?? starts[0]) === start);
}

/** The machines of one story. Each starts when it is first used. */
class Story {
  readonly remaining: ConsoleBlock[];
  readonly #meanings: Record<string, string>;
  readonly #nodes: Record<string, Daemon> = {};

  constructor(blocks: ConsoleBlock[], meanings: Record<string, string>) {
    this.remaining = blocks;
    this.#meanings = meanings;
  }

  /** Runs the next blocks of the story. */
  async next(count = 1): Promise<void> {
    expect(this.remaining.length).toBeGreaterThanOrEqual(count);
    for (const block of this.remaining.splice(0, count)) {
      for (const { prompt } of block.steps) await this.#node(prompt);
      const steps = block.steps.map((step) => ({
        ...step,
        answer: step.answer.map((line) => line.replaceAll(VARYING, "…")),
      }));
      await runBlock({ ...block, steps }, this.#nodes, this.#meanings);
    }
  }

  async createTeam(...writers: string[]): Promise<void> {
    await this.run("laptop", "team create flat --keeper latticekeeper1…");
    await this.run("laptop", "account rename ann");
    for (const name of writers) await this.run(name, `team join ${await this.run("laptop", "peer invite")}`);
    await this.run("laptop", "put rent 900 --wait all");
  }

  /** Makes the page's "half past nine" later than all writes so far, and earlier than the next. */
  async markTime(): Promise<void> {
    const timeMs = Date.now() + 1;
    await until(() => Date.now() > timeMs);
    this.#meanings["2026-03-14T09:30"] = new Date(timeMs).toISOString();
  }

  async shows(name: string, command: string, output: RegExp): Promise<void> {
    await until(async () => expect(await this.run(name, command)).toMatch(output));
  }

  async run(name: string, command: string): Promise<string> {
    const node = await this.#node(name);
    return await node.answer(...command.split(" ").map((word) => this.#meanings[word] ?? word));
  }

  async stop(name: string): Promise<void> {
    await this.#nodes[name]!.stop();
  }

  async #node(name: string): Promise<Daemon> {
    const known = this.#nodes[name];
    if (known) return known;
    const node = (this.#nodes[name] = newNode(IN_PROCESS));
    await node.start();
    await node.answer("node", "set-name", name);
    return node;
  }
}
