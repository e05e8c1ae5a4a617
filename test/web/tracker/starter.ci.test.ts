/** Two people use the built starter, with only a keeper behind a proxy. Each test continues from the previous one. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { withScratch } from "../../../bench/scratch.ts";
import { buildStarter, serveStarter } from "../../../bench/visit/starter-site.ts";
import { inviteToTasks, ROW } from "../../../bench/visit/starter-team.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { until } from "../../harness/until.ts";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { filesIn, type PageFiles } from "../page-files.ts";
import { Site } from "../site.ts";
import { Line } from "../../harness/line.ts";
import { StarterUser } from "./starter-user.ts";

const buildFolder = suiteDirectory();
let dist = "";
const build = (): PageFiles => filesIn(dist);

beforeAll(async () => {
  dist = await buildStarter(join(import.meta.dirname, "../../.."), buildFolder);
});

describeInEngines("the starter", ({ open }) => {
  // Each origin is a device of its own.
  const sites = {
    ann: new Site(build),
    ben: new Site(build),
    phone: new Site(build),
  };
  let proxy: Line;
  let address = "";
  const keeper = new KeeperForPages(async (port) => {
    address = await (proxy = new Line(port)).listen();
    return { announce: [address] };
  });
  let ann: StarterUser;
  let ben: StarterUser;
  let phrase = "";

  beforeAll(() => {
    const answer = signUp({ keeperDirectory: keeper.dataDirectory });
    for (const site of Object.values(sites)) {
      site.policy = `default-src 'self'; connect-src 'self' ${address}`;
      // A recovery gets only the proxy's address, without the keeper's identity.
      site.serve = (request, response, next) =>
        request.url === "/api/keeper"
          ? response.setHeader("content-type", "text/plain").end(address)
          : answer(request, response, next);
    }
  });
  afterAll(() => proxy.close());

  async function visit(site: Site, link = ""): Promise<StarterUser> {
    return new StarterUser(await open(site.url() + link.replace(/^[^#]*/, "")));
  }

  function isGivenTo(name: string): Promise<void> {
    return until(async () => expect(await ann.all("article option:checked", "label")).toEqual([name]));
  }

  it("loads in four rounds of requests, until its first synced row", () =>
    withScratch(async (folder) => {
      using site = await serveStarter(dist, address);
      const tab = await open(`${site.url}#${await inviteToTasks(join(folder, "owner"), keeper.token())}`);
      const user = new StarterUser(tab);
      await user.join("Ann");
      await until(async () => (await user.all(ROW)).length > 0);
      const { roundCount, bytes, paths } = site.load();
      // This site has no service worker, so its registration fails.
      await user.seesNo("ServiceWorker");
      await tab.close();
      expect(roundCount, paths.join()).toBeLessThanOrEqual(4);
      expect(bytes).toBeGreaterThan(300_000);
    }));

  it("Ann creates a team, and Ben joins by a link", async () => {
    ann = await visit(sites.ann);
    await ann.createTeam("Flat", "Ann");
    await ann.addTask("   ");
    await ann.addTask("Buy milk");
    const link = await ann.invite();
    ben = await visit(sites.ben, link);
    await ben.join("Ben");
    await ben.hasTasks("Buy milk");
    await ann.hasMembers("Ann", "Ben");
  });

  it("both rename a task while they are apart, see both titles, and keep one", async () => {
    proxy.setCut(true);
    await ann.fill("Title", "Buy tea");
    await ben.fill("Title", "Buy rice");
    proxy.setCut(false);
    for (const { tab } of [ann, ben]) await run(tab, `dispatchEvent(new Event("online"))`);
    await ann.sees("Ann: Buy tea");
    await ann.click("Ben: Buy rice");
    await ben.hasTasks("Buy rice");
    await ann.seesNo("Keep one version");
    await ann.hasTasks("Buy rice");
    await ann.fill("Title", "   ");
    await ann.sees("A task needs a title.");
    await ann.fill("Title", "Buy milk");
    await ben.hasTasks("Buy milk");
  });

  it("Ann gives Ben a task, whose page fits a phone with any name", async () => {
    await ann.closeDialogs();
    await run(ann.tab, `document.querySelector('[aria-label="Open Buy milk"]').click()`);
    await ann.sees("Given to");
    const overflow = await run(
      ann.tab,
      `const [page, select] = document.querySelectorAll("article, article select");
      select.value = [...select.options].find(({ label }) => label === "Ben").value;
      select.dispatchEvent(new Event("change", { bubbles: true }));
      const long = select.appendChild(new Option("W".repeat(35)));
      page.style.width = "288px";
      const overflow = page.scrollWidth - page.clientWidth;
      long.remove();
      return overflow`,
    );
    expect(overflow).toBe(0);
    await isGivenTo("Ben");
  });

  it("Ben saves his phrase and adds a phone", async () => {
    phrase = await ben.saveWords();
    const phone = await visit(sites.phone, await ben.deviceLink());
    await phone.click("Add this device");
    await ben.sees("Done: ");
    await phone.hasTasks("Buy milk");
    await phone.tab.close();
  });

  it("Ben deletes his account, and his task stays", async () => {
    await ben.open("Account", "Delete my account", "Delete my account");
    await ben.submit("Recovery phrase", phrase);
    await ben.sees("Create a team, or open an invite link");
    await ben.seesNo("Account");
    await ann.hasMembers("Ann");
    await isGivenTo("Ben (not in the team)");
  });
});
