/**
 * An app that was made from the starter of the previous release must work unedited after its packages are updated.
 */
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { previousPackages } from "../../harness/releases/index.ts";
import { describeInBrowser } from "../../web/browser.ts";
import { KeeperForPages } from "../../web/keeper-for-pages.ts";
import { filesIn } from "../../web/page-files.ts";
import { Profile } from "../../web/profile.ts";
import { Site } from "../../web/site.ts";
import { StarterUser } from "../../web/tracker/starter-user.ts";

const ROOT = join(import.meta.dirname, "../../..");
/** Below this package, the app finds today's packages. */
const CREATE = join(ROOT, "apps/create");

describeInBrowser("an app from the previous starter, with today's packages", () => {
  let folder = "";
  const run = (program: string, ...args: string[]) =>
    promisify(execFile)(process.execPath, [program, ...args], {
      cwd: folder,
      env: { ...process.env, NODE_ENV: "production" },
    });

  beforeAll(async () => {
    folder = mkdtempSync(join(CREATE, "dist/released-"));
    const template = join(previousPackages(["create"]), "node_modules/@lattice/create/template");
    cpSync(template, folder, { recursive: true });
    await run(join(CREATE, "node_modules/vite/bin/vite.js"), "build");
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const keeper = new KeeperForPages();
  // Each origin is a device of its own.
  const sites = [1, 2].map(() => new Site(() => filesIn(join(folder, "dist")))) as [Site, Site];
  const browser = new Profile();
  const visit = async (site: Site, link = "") =>
    new StarterUser(await browser.open(site.url() + link.replace(/^[^#]*/, "")));

  beforeAll(async () => {
    const server = pathToFileURL(join(folder, "server/sign-up.ts")).href;
    const { signUp } = (await import(server)) as { signUp: (options: object) => Site["serve"] };
    const answer = signUp({ keeperDirectory: keeper.dataDirectory });
    for (const site of sites) site.serve = answer;
  });

  it("passes its type check", async () => {
    // The compiler prints its errors to the standard output, which the message of a failure lacks.
    const checked = await run(join(ROOT, "node_modules/typescript/bin/tsc")).catch((error: unknown) => error);
    expect(checked).toEqual({ stdout: "", stderr: "" });
  });

  it("creates a team, invites, joins and syncs", async () => {
    const ann = await visit(sites[0]);
    await ann.createTeam("Flat", "Ann");
    await ann.addTask("Buy milk");
    const ben = await visit(sites[1], await ann.invite());
    await ben.join("Ben");
    await ben.hasTasks("Buy milk");
    await ben.addTask("Pay rent");
    await ann.hasTasks("Pay rent", "Buy milk");
    expect(browser.errors).toEqual([]);
  });
});
