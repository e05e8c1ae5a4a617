import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterEach, beforeAll, expect, onTestFinished } from "vitest";
import { freePorts } from "../../../packages/proof/testkit/src/clusters/index.ts";
import {
  IN_PROCESS,
  newKeeper,
  newNode,
  temporaryDirectory,
  type Daemon,
} from "../../harness/daemons/index.ts";
import type { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { unpackReleasedData, type Release } from "../../harness/releases/index.ts";
import { Profile } from "../../web/profile.ts";
import type { Site } from "../../web/site.ts";
import { loadOrigin } from "./load-origin.ts";

/** What a test cannot know by itself, because the release has drawn it. Bytes are in hex. */
interface Facts {
  readonly memberKey: string;
  readonly teamId?: string;
  readonly phrase?: string;
  /** The authenticator's answer, and the `input` for which its `prf` extension has given that `secret`. */
  readonly passkey?: Readonly<Record<"input" | "secret" | "userHandle" | "authenticatorData", string>>;
}

interface Recording {
  readonly facts: Facts;
  /** Pages reach the node and the keeper at the addresses that they remember. */
  startNode(): Promise<Daemon>;
  startKeeper(): Promise<KeeperDaemon>;
  /** Opens the site in a new origin, which has what this page of the release has stored. */
  open(site: Site, page?: "member" | "ann" | "ben"): Promise<Page>;
}

/** The ports on which the node and the keeper of each release have listened for pages. */
const RECORDED_PORTS = [7621, 7631];

/** One browser for all tests of the `describe` that creates this object. Each test gets a copy of a recording. */
export class RecordedPages {
  readonly #browser = new Profile({ canGoOffline: true, flags: () => [this.#redirections()] });
  #port = 0;
  #originCount = 0;

  constructor() {
    // A peer takes the next port too. No test starts both its node and its keeper.
    beforeAll(async () => void (this.#port = (await freePorts(2))[0]!));
    afterEach(() => expect(this.#browser.errors.splice(0)).toEqual([]));
  }

  of(release: Release): Recording {
    const directory = temporaryDirectory();
    unpackReleasedData(`pages-${release}`, directory);
    const started = async <Peer extends Daemon>(peer: Peer): Promise<Peer> => {
      await peer.start(`--browser-port=${this.#port}`);
      return peer;
    };
    return {
      facts: JSON.parse(readFileSync(join(directory, "facts.json"), "utf8")) as Facts,
      startNode: () => started(newNode({ ...IN_PROCESS, directory: join(directory, "node") })),
      startKeeper: () => started(newKeeper({ directory: join(directory, "keeper"), hasBrowsers: true })),
      open: (site, name) => this.#open(site, name && join(directory, name)),
    };
  }

  async #open(site: Site, path: string | undefined): Promise<Page> {
    const url = site.url(`origin-${(this.#originCount += 1)}.localhost`);
    site.files = new Map([...site.files, ["empty.html", ""]]);
    const page = await this.#browser.open(`${url}empty.html`);
    onTestFinished(() => page.close());
    if (path !== undefined) await loadOrigin(page, path);
    await page.goto(url);
    return page;
  }

  #redirections(): string {
    const rules = RECORDED_PORTS.map((port) => `MAP 127.0.0.1:${port} 127.0.0.1:${this.#port}`);
    return `--host-resolver-rules=${rules.join(",")}`;
  }
}
