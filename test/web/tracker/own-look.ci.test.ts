/**
 * An app with a copy of the screens, in German, with another color and its own buttons. Each test continues from the
 * previous one. `LATTICE_WEB_PICTURES=FOLDER` saves the screens.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { buildTemplate } from "../../../apps/create/test/build-template.ts";
import { Browser, describeInBrowser } from "../browser.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { filesIn, type PageFiles } from "../page-files.ts";
import { Site } from "../site.ts";
import { check, DESKTOP, type User } from "./check-screen.ts";
import { StarterUser } from "./starter-user.ts";

const ROOT = join(import.meta.dirname, "../../..");
const CREATE = join(ROOT, "apps/create");
const SCREENS = join(ROOT, "packages/sdk/screens");
const TEAM = "SV Grünwald";

const TITLES = {
  teams: "Teams",
  "new-team": "Neues Team",
  members: "Mitglieder",
  invite: "Personen einladen",
  status: "Konto nicht gesichert",
  account: "Konto",
  "save-account": "Konto",
  "add-device": "Gerät hinzufügen",
};

const MAIN = `
  import { createRoot } from "react-dom/client";
  import { app } from "./app.ts";
  import { german } from "./german.ts";
  import { Header, Shell, useShell } from "./screens/index.ts";

  function Page() {
    const { open, status } = useShell();
    return (
      <div className="lattice">
        <h1>Termine</h1>
        <p>Stand: {status.label}</p>
        <div style={{ display: "flex", flexWrap: "wrap", gap: 8, marginTop: 16 }}>
          {${JSON.stringify(Object.keys(TITLES))}.map((name) => <button key={name} onClick={() => open(name)}>[{name}]</button>)}
        </div>
      </div>
    );
  }

  const header = <Header><button className="lattice-quiet">Hilfe</button></Header>;
  createRoot(document.getElementById("root")).render(<Shell app={app} texts={german} header={header}><Page /></Shell>);
`;

let building: Promise<PageFiles> | undefined;

async function build(): Promise<PageFiles> {
  // Below this package, the app finds its dependencies.
  using folder = mkdtempDisposableSync(join(CREATE, "dist/own-look-"));
  const root = join(folder.path, "verein");
  execFileSync(process.execPath, [join(CREATE, "src/main.ts"), root, "--copy-screens", "--no-install"]);
  cpSync(join(SCREENS, "node_modules/uqr"), join(root, "node_modules/uqr"), {
    recursive: true,
    dereference: true,
  });
  cpSync(join(SCREENS, "test/german.ts"), join(root, "src/german.ts"));
  writeFileSync(join(root, "src/main.tsx"), MAIN);
  const edit = (file: string, change: (text: string) => string): void =>
    writeFileSync(join(root, file), change(readFileSync(join(root, file), "utf8")));
  edit("index.html", (text) => text.replace('lang="en"', 'lang="de"'));
  edit("src/style.css", (text) => `${text} :root { --lattice-accent: #0b7452; --lattice-radius: 0.25rem; }`);
  await buildTemplate(join(folder.path, "site"), { root });
  return filesIn(join(folder.path, "site"));
}

describeInBrowser("an app with its own look", () => {
  const site = new Site(() => (building ??= build()));
  const keeper = new KeeperForPages();
  const browser = new Browser({ reducedMotion: "reduce" });
  let ann: User;

  beforeAll(() => {
    site.serve = signUp({ keeperDirectory: keeper.dataDirectory });
  });

  async function visit(url: string, size: typeof DESKTOP): Promise<User> {
    const watched = await browser.open();
    await watched.page.setViewportSize(size);
    await watched.page.goto(url);
    return Object.assign(new StarterUser(watched.page), { watched });
  }

  it("has its texts and its color", async () => {
    ann = await visit(site.url(), DESKTOP);
    await ann.sees("Dein Name");
    await check(ann, "Willkommen bei verein");
    const [color] = await ann.all(
      ".lattice-primary",
      "computedStyleMap().get('background-color').toString()",
    );
    expect(color).toBe("rgb(11, 116, 82)");
    await ann.fill("Dein Name", "Annegret");
    await ann.submit("Name des Teams", TEAM);
    await check(ann, "Stand: Konto nicht gesichert");
  });

  it.each(Object.entries(TITLES))(
    "opens %s from its own button, and gives the focus back",
    async (name, title) => {
      const { page } = ann.watched;
      await ann.open(`[${name}]`);
      await page.getByRole("dialog", { name: title, exact: true }).waitFor();
      await page.keyboard.press("Escape");
      await page.getByRole("dialog").waitFor({ state: "detached" });
      expect(await ann.all(":focus")).toEqual([`[${name}]`]);
    },
  );
});
