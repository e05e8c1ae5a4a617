/** When the shell renders an app's content, and what it does if that fails. Each test continues from the previous one. */
import { cpSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { buildTemplate } from "../../../apps/create/test/build-template.ts";
import { until } from "../../harness/until.ts";
import { Browser, describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { filesIn, type PageFiles } from "../page-files.ts";
import { Site } from "../site.ts";
import { check, PHONE, type User } from "./check-screen.ts";
import { StarterUser } from "./starter-user.ts";

const CREATE = join(import.meta.dirname, "../../../apps/create");

/** Each team has a room of its own name. `visits` has each pair of team and path that has rendered. */
const MAIN = `
  import { useTeam } from "@lattice/react";
  import { Header, Link, Shell, usePath } from "@lattice/screens";
  import { lazy, use } from "react";
  import { createRoot } from "react-dom/client";
  import { app } from "./app.ts";

  const missing = location.origin + "/missing.js";
  const Missing = lazy(() => import(/* @vite-ignore */ missing));
  window.visits = new Set();
  const loading = new Promise((resolve) => (window.load = resolve));

  function Page() {
    const { name, tables } = useTeam(app);
    const path = usePath();
    visits.add(name + " " + path);
    if (path === "/broken" && !window.isMended) throw new Error("a fault of the app");
    if (path === "/missing") return <Missing />;
    if (path === "/slow") use(loading);
    return (
      <div className="lattice">
        <h1>{name} at {path}.</h1>
        {["/" + name, "/broken", "/missing", "/slow"].map((to) => <p key={to}><Link to={to}>{to}</Link></p>)}
        <form action={async () => void (await tables.tasks.insert({ title: 7 }))}><button>Write</button></form>
      </div>
    );
  }

  function Help() {
    if (usePath() === "/broken" && window.breaksHeader) throw new Error("a fault of the app");
    if (usePath() === "/slow") use(loading);
    return <button>Help</button>;
  }

  createRoot(document.getElementById("root")).render(
    <Shell app={app} home="/" header={<Header><Help /></Header>}><Page /></Shell>,
  );
`;

let building: Promise<PageFiles> | undefined;

async function build(): Promise<PageFiles> {
  // Below this package, the app finds its dependencies.
  using folder = mkdtempDisposableSync(join(CREATE, "dist/app-content-"));
  const root = join(folder.path, "app");
  cpSync(join(CREATE, "template"), root, { recursive: true });
  writeFileSync(join(root, "src/main.tsx"), MAIN);
  await buildTemplate(join(folder.path, "site"), { root });
  return filesIn(join(folder.path, "site"));
}

describeInBrowser("an app's content", () => {
  const site = new Site(() => (building ??= build()));
  const keeper = new KeeperForPages();
  const browser = new Browser({ reducedMotion: "reduce", viewport: PHONE });
  let ann: User;

  beforeAll(() => {
    site.serve = signUp({ keeperDirectory: keeper.dataDirectory });
  });

  async function withTeam(team: string, name: string): Promise<User> {
    const watched = await browser.open();
    await watched.page.goto(site.url());
    const user = Object.assign(new StarterUser(watched.page), { watched });
    await user.createTeam(team, name);
    return user;
  }

  const follow = ({ watched }: User, name: string) => watched.page.getByRole("link", { name }).click();

  it("waits and fails below the header, says why, and recovers", async () => {
    ann = await withTeam("Chess", "Ann");
    const { page } = ann.watched;
    const [headerEnd, buttonEnd] = await ann.all<number>(
      "header, .lattice-own button",
      "getBoundingClientRect().bottom",
    );
    expect(headerEnd! - buttonEnd!).toBeGreaterThan(4);

    await follow(ann, "/slow");
    await until(async () => expect(await ann.all("main .lattice-opening")).toEqual(["Opening…"]));
    expect(await page.getByRole("button", { name: "Teams: Chess" }).isVisible()).toBe(true);
    await run(page, "load()");
    await ann.sees("Chess at /slow.");

    await ann.click("Write");
    await check(ann, "title");
    await ann.seesNo("because of an error");
    await ann.click("Try again");

    await follow(ann, "/broken");
    await check(ann, "because of an error");
    await ann.isIn("Chess");
    await page.goBack();
    await follow(ann, "/broken");
    await ann.click("Go to the start page");
    await follow(ann, "/broken");
    await ann.sees("because of an error");
    await run(page, "window.isMended = true");
    await ann.click("Try again");
    await ann.sees("Chess at /broken.");

    await follow(ann, "/missing");
    await ann.sees("Check your connection");
    await run(page, "window.breaksHeader = true");
    await page.goBack();
    await ann.sees("Chess at /broken.");
    await check(ann, "Try again");
    await ann.isIn("Chess");
  });

  it("never renders at a path of another team", async () => {
    const { page } = ann.watched;
    // A new page has no visits.
    await page.goto(site.url());
    async function entersRoom(team: string): Promise<void> {
      await ann.sees(`${team} at /.`);
      await follow(ann, `/${team}`);
      await ann.sees(`${team} at /${team}.`);
    }
    await entersRoom("Chess");
    await ann.open("Teams", "New team");
    await ann.submit("Team name", "Rowing");
    await entersRoom("Rowing");
    await ann.open("Teams", "Chess");
    await ann.sees("Chess at /.");
    await page.goBack();
    await check(ann, "Rowing at /Rowing.");
    await page.goForward();
    await entersRoom("Chess");

    // Another router may leave the team out of the address.
    await run(page, `history.pushState(null, "", "/Chess"); dispatchEvent(new PopStateEvent("popstate"))`);
    await ann.open("Teams", "Copy the team");
    await ann.submit("Name of the copy", "Go");
    await entersRoom("Go");
    await ann.open("Teams", "Delete the team", "Delete for everybody");
    await ann.sees(" at /.");
    expect(await run(page, "return [...visits].sort()")).toEqual(
      ["Chess", "Go", "Rowing"].flatMap((team) => [`${team} /`, `${team} /${team}`]),
    );
  });
});
