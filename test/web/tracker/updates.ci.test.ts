/** The service worker of `@lattice/vite`, when the host gets a new build. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { build } from "../../../packages/sdk/vite/test/build.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { filesIn } from "../page-files.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

describeInBrowser("a built app", () => {
  const root = mkdtempSync(join(tmpdir(), "lattice-updates-"));
  const site = new Site(() => new Map());
  const profile = new Profile();
  afterAll(() => rmSync(root, { recursive: true }));

  async function deploy(version: string): Promise<void> {
    writeFileSync(
      join(root, "index.html"),
      `<title>${version}</title><script type="module" src="/main.js"></script>`,
    );
    writeFileSync(
      join(root, "main.js"),
      `globalThis.later = async () => (await import("./later.js")).version;`,
    );
    writeFileSync(join(root, "later.js"), `export const version = "${version}";`);
    site.files = filesIn(await build(root));
  }

  it("gets a new build with a reload, keeps the old one for open tabs, and ignores half a build", async () => {
    await deploy("one");
    const old = await profile.open(site.url());
    await until(async () =>
      expect(await run(old, "return navigator.serviceWorker.controller?.state")).toBe("activated"),
    );
    const update = (): Promise<string> =>
      run(
        old,
        `const registration = await navigator.serviceWorker.ready;
        await registration.update();
        const worker = registration.installing ?? registration.waiting ?? registration.active;
        while (!/activated|redundant/.test(worker.state)) await new Promise((done) => (worker.onstatechange = done));`,
      );
    const offline = async (): Promise<string[]> => {
      site.isDown = true;
      const page = await profile.open(`${site.url()}any/path`);
      const seen = [await page.title(), await run<string>(page, "return later()")];
      site.isDown = false;
      return seen;
    };

    await deploy("two");
    site.blocked = /later/;
    await update();
    expect(await offline()).toEqual(["one", "one"]);

    site.blocked = undefined;
    expect(await (await profile.open(site.url())).title()).toBe("two");
    await update();
    expect(await offline()).toEqual(["two", "two"]);
    expect(await run(old, "return later()")).toBe("one");
  });

  it("copies the build again if the browser has deleted the copy", async () => {
    const page = await profile.open(site.url());
    await run(page, "for (const name of await caches.keys()) await caches.delete(name)");
    await page.reload();
    await until(async () =>
      expect(await run(page, `return (await caches.match("/index.html"))?.text()`)).toContain("<title>two"),
    );
  });

  it("waits for another path of the host for as long as that takes", async () => {
    const held = Promise.withResolvers<() => void>();
    site.serve = ({ url }, response, next) => {
      if (url === "/login/callback")
        held.resolve(() =>
          response.writeHead(200, { "content-type": "text/html" }).end("<title>host</title>"),
        );
      else if (url !== "/?slow") next();
    };
    const login = profile.open(`${site.url()}login/callback`);
    const answer = await held.promise;
    // The page itself starts from its copy, once the time for the network is up.
    expect(await (await profile.open(`${site.url()}?slow`)).title()).toBe("two");
    answer();
    expect(await (await login).title()).toBe("host");
  });
});
