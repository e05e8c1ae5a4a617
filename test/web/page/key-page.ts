/** What the tests of a key and of its conflicts share. */
import { writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32, deflateSync } from "node:zlib";
import type { Locator, Page } from "playwright-core";
import { expectShown } from "../browser.ts";
import type { Daemon } from "../../harness/daemons/index.ts";
import type { Screen } from "./screens.ts";

export class KeyPage {
  readonly #screen: Screen;
  readonly #node: Daemon;
  #store = "";

  constructor(screen: Screen, node: Daemon) {
    this.#screen = screen;
    this.#node = node;
  }

  get detail(): Locator {
    return this.#screen.page.locator(".value-detail");
  }

  get editor(): Locator {
    return this.detail.getByRole("textbox", { name: "Value", exact: true });
  }

  /** Creates the store "team" on `owner`, and lets `others` join it. */
  async createStore(owner: Daemon, ...others: Daemon[]): Promise<void> {
    this.#store = (await owner.answer("store", "create", "team", "--root")).replaceAll("-", "");
    for (const node of others) await node.answer("team", "join", await owner.answer("peer", "invite"));
  }

  async open(key: string): Promise<Page> {
    const page = await this.#screen.open(
      this.#node,
      `/stores/${this.#store}/data/${Buffer.from(key).toString("hex")}`,
    );
    await expectShown(this.detail.getByRole("heading", { name: "Versions" }));
    return page;
  }

  button(name: string): Locator {
    return this.detail.getByRole("button", { name, exact: true });
  }

  press(name: string): Promise<void> {
    return this.#screen.use(this.button(name).first());
  }

  async download(button: Locator): Promise<{ name: string; content: Buffer }> {
    const [download] = await Promise.all([
      this.#screen.page.waitForEvent("download"),
      this.#screen.use(button),
    ]);
    return { name: download.suggestedFilename(), content: await readFile(await download.path()) };
  }

  /** Runs `meanwhile` after `act` has sent a call of the method, and before the node gets it. */
  async delay(method: string, act: () => Promise<unknown>, meanwhile: () => Promise<unknown>): Promise<void> {
    const { page } = this.#screen;
    const done = Promise.withResolvers<unknown>();
    let isFirst = true;
    await page.route("**/*", async (route) => {
      const request = route.request();
      if (isFirst && `${request.url()} ${request.postData()}`.includes(method)) {
        isFirst = false;
        done.resolve(await meanwhile());
      }
      await route.continue();
    });
    await act();
    await done.promise;
    await page.unrouteAll({ behavior: "wait" });
  }
}

export async function put(node: Daemon, key: string, content: string | Buffer): Promise<void> {
  const path = join(node.dataDirectory, "upload");
  writeFileSync(path, content);
  await node.answer("put", key, `@${path}`);
}

export async function get(node: Daemon, key: string): Promise<Buffer> {
  const path = join(node.dataDirectory, `download-${performance.now()}`);
  await node.answer("get", key, "--output", path);
  return await readFile(path);
}

/** A PNG of hills under a sky. At level 0, it has three bytes for each pixel. */
export function picture(width: number, level: number): Buffer {
  const height = (width * 5) / 8;
  const rows = Array.from({ length: height }, (_, y) => {
    const pixels = Array.from({ length: width }, (_unused, x) => {
      const across = x / width;
      const down = y / height;
      if (down > 0.62 + Math.sin(across * 7) / 12) return [50, 190 - down * 90, 90];
      return Math.hypot(across - 0.75, (down - 0.25) / 1.6) < 0.06
        ? [255, 220, 120]
        : [110 + down * 150, 170 + down * 80, 235];
    });
    return Buffer.from([0, ...pixels.flat()]);
  });
  const number = (value: number): Buffer => Buffer.from(value.toString(16).padStart(8, "0"), "hex");
  const chunk = (type: string, ...parts: Buffer[]): Buffer => {
    const body = Buffer.concat([Buffer.from(type), ...parts]);
    return Buffer.concat([number(body.length - 4), body, number(crc32(body))]);
  };
  return Buffer.concat([
    Buffer.from("\x89PNG\r\n\x1a\n", "latin1"),
    chunk("IHDR", number(width), number(height), Buffer.from([8, 2, 0, 0, 0])),
    chunk("IDAT", deflateSync(Buffer.concat(rows), { level })),
    chunk("IEND"),
  ]);
}
