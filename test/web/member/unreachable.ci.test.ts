/** A page that cannot work says why. */
import { beforeAll, expect, it } from "vitest";
import { freePort, newNode, sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { INSECURE_HOST, Site } from "../site.ts";

const WARNINGS = "return (await notes.status()).warnings";

describeInBrowser("a page", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const browser = new Profile();
  /** Takes the site for an https site on the internet. */
  const distant = new Profile({
    isFull: true,
    flags: () => [
      `--ip-address-space-overrides=127.0.0.1:${new URL(site.url()).port}=public`,
      `--unsafely-treat-insecure-origin-as-secure=${new URL(site.url(INSECURE_HOST)).origin}`,
    ],
  });

  beforeAll(() => node.answer("store", "create", "--root"));

  it("in a browser that is too old names those that work", async () => {
    const page = await browser.open(site.url());
    await run(page, "delete String.prototype.isWellFormed");
    expect(await failure(page, "lattice.open()")).toMatch(/^failed-precondition: .*too old: .*Safari 16.4$/);
  });

  it("from the internet asks for the permission for the local network, and not for a port", async () => {
    const page = await distant.open(site.url(INSECURE_HOST));
    const join = `lattice.join("${await node.answer("peer", "invite")}")`;
    // Chromium lets WebRTC pass without the permission.
    await run(page, "delete globalThis.RTCPeerConnection");
    await page.context().grantPermissions([]);
    const refusal = await failure(page, join);
    expect(refusal).toMatch(/^unavailable: .*may not reach the local network; allow that/);
    expect(refusal).not.toContain("forward");
    await page.context().grantPermissions(["local-network-access"]);
    await run(page, `await (await ${join}).close()`);
    await page.context().clearPermissions();
    await page.context().grantPermissions([]);
    await run(page, "notes = await lattice.open()");
    await until(async () =>
      expect(await run(page, WARNINGS)).toEqual([expect.stringContaining("may not reach the local network")]),
    );
  });

  it("warns if another node has the address of its own, and finds that by a new link", async () => {
    const own = newNode();
    const other = newNode();
    const port = String(await freePort());
    await own.start("--browser-port", port);
    await own.answer("node", "set-name", "office");
    await own.answer("store", "create", "--root");
    const page = await browser.open(site.url());
    await run(page, `notes = await lattice.join("${await own.answer("peer", "invite")}")`);
    await own.stop();
    await other.start("--browser-port", port);
    await run(page, `await notes.put("a", "1")`);
    await until(async () =>
      expect(await run(page, WARNINGS)).toEqual([
        'cannot sync: another node answers at the address of "office"; ask a member for a new link',
      ]),
    );
    await own.start("--browser-port", String(await freePort()));
    await run(page, `await (await lattice.join("${await own.answer("peer", "link")}")).confirmed()`);
    expect(await own.answer("get", "a")).toBe("1");
    expect(await run(page, WARNINGS)).toEqual([]);
  });
});
