/** What happens to the nodes and the keeper of a release in the months after their update. */
import { createHash } from "node:crypto";
import { cpSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  newKeeper,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";
import type { KeeperDaemon } from "../harness/daemons/keeper-daemon.ts";
import { unpackReleasedData, type Release } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";
import { connect, untilMigrated } from "./migrated.ts";

/** A store, a command, and what it prints. */
type Read = readonly [string, string, RegExp];

/** A team in the data of a release. Ben is a member of each. */
export interface OldTeam {
  readonly release: Release;
  readonly root: string;
  /** The directory of its owner. */
  readonly owner: string;
  readonly reads: readonly Read[];
  /** The store with the file `big`, and how the hash of that begins. */
  readonly file?: readonly [string, string];
  /** The store that gets the later writes and the checkpoint. */
  readonly data: string;
  readonly hasRows?: boolean;
  /** Its owner then has a phrase and a phone, and `data` has a window. */
  readonly hasKeeper?: boolean;
  /** The release has left a signed export of it. */
  readonly hasExport?: boolean;
  /** Its nodes and its keeper have run each release up to this one since then. */
  readonly updatedTo?: Release;
  readonly env?: NodeJS.ProcessEnv;
}

export function itGoesOnInMesh(team: OldTeam): void {
  const updates = team.updatedTo ? `, updated to ${team.updatedTo},` : "";
  it(`"${team.root}" of ${team.release}${updates} goes on`, () => expectToGoOn(team));
}

/** Only the start of that story: the export, the keeper and the nodes open, and take a write. */
export function itOpensInMesh(team: OldTeam): void {
  it(`"${team.root}" of ${team.release} opens, and takes a write`, () => expectToOpen(team));
}

/** For a release whose keeper and export another of its teams tests. */
export function itIsMigratedInMesh(team: OldTeam): void {
  it(`"${team.root}" of ${team.release} is migrated`, () => expectToMigrate(team));
}

function expectToGoOn(team: OldTeam): Promise<void> {
  return new Story(team).play();
}

async function expectToOpen(team: OldTeam): Promise<void> {
  await new Story(team).open();
}

function expectToMigrate(team: OldTeam): Promise<void> {
  return new Story(team).migrate();
}

class Story {
  readonly #team: OldTeam;
  readonly #directory = temporaryDirectory();
  readonly #reads: Read[];

  constructor(team: OldTeam) {
    this.#team = team;
    this.#reads = [...team.reads];
    unpackReleasedData(team.release, this.#directory);
    if (team.updatedTo) unpackReleasedData(`${team.release}-to-${team.updatedTo}`, this.#directory);
  }

  async open(): Promise<{
    ada: SharedStore;
    ben: SharedStore;
    keeper: KeeperDaemon | undefined;
    phrase: string[];
  }> {
    const { root, hasKeeper, hasExport } = this.#team;
    const phrase = hasKeeper ? ["--phrase-file", this.#path("phrase.txt")] : [];
    if (hasExport) await this.#import(`${root}.lattice`, phrase);
    const keeper = hasKeeper ? await this.#keeper() : undefined;
    if (keeper) await this.#backUp(keeper);
    const [ada, ben] = await this.#meet();
    if (keeper) await ada.answer(`keeper add ${await keeper.token()}`);
    await this.#write(ben, "updated");
    await this.#expectWhole(ada, ben);
    return { ada, ben, keeper, phrase };
  }

  async play(): Promise<void> {
    const { ada, ben, keeper, phrase } = await this.open();
    const newcomer = await this.#node("newcomer");
    await this.#checkpoint(ada, ben);
    if (keeper) await ada.answer("peer revoke --device phone --force --yes");
    await this.#replaceBen({ ada, ben, newcomer });

    await ada.answer(`store export ${this.#path("later.lattice")}`);
    const link = await ada.answer("peer link");
    // Each waits only for their own writes.
    if (keeper) for (const member of [ada, newcomer]) await member.answer("store wait keeper");
    await Promise.all([ada.node.stop(), newcomer.node.stop()]);
    if (keeper) await this.#recoverFromBackup(keeper, [link, ...phrase]);
    await this.#import("later.lattice", phrase);
  }

  async migrate(): Promise<void> {
    await this.#expectWhole(...(await this.#meet()));
  }

  /** Starts the owner and Ben. The owner's node migrates the stores when it meets Ben's. */
  async #meet(): Promise<[SharedStore, SharedStore]> {
    const members = await Promise.all([this.#node(this.#team.owner), this.#node("ben")]);
    const [ada, ben] = members;
    await connect(ada.node, ben.node);
    await untilMigrated(ada.node, ben.node);
    return members;
  }

  async #replaceBen({ ada, ben, newcomer }: Record<"ada" | "ben" | "newcomer", SharedStore>): Promise<void> {
    await ada.answer("peer revoke ben --yes");
    await this.#write(ada, "removed");
    await until(async () => expectRefusal(await ben.run("store sync"), "has removed this node"));
    const [store, line, shown] = this.#reads.at(-1)!;
    expect((await new SharedStore(ben.node, store).run(line)).out).not.toMatch(shown);
    await ben.node.stop();

    await ada.admit(newcomer);
    await ada.answer("store upgrade --yes");
    await this.#write(newcomer, "joined");
    await this.#expectWhole(ada, newcomer);
  }

  async #import(file: string, phrase: readonly string[]): Promise<void> {
    const imported = await this.#node(`from-${file}`);
    await imported.node.answer("store", "import", this.#path(file), ...phrase);
    await this.#expectWhole(imported);
    await imported.node.stop();
  }

  /** A store cannot get a window later, but its copy can. */
  async #checkpoint(ada: SharedStore, ben: SharedStore): Promise<void> {
    const { root, data, hasKeeper } = this.#team;
    const name = hasKeeper ? data : "pruned";
    if (!hasKeeper) {
      await new SharedStore(ada.node, `${root}/journal`).answer(
        `store copy pruned --into ${root} --window 1h`,
      );
      for (const [store, ...rest] of this.#team.reads)
        if (store === "journal") this.#reads.push([name, ...rest]);
    }
    const checkpointAt = async ({ node }: SharedStore): Promise<string | undefined> =>
      /^checkpoint +(\w{8}),/m.exec(await new SharedStore(node, name).answer("store status"))?.[1];
    const before = await checkpointAt(ada);
    await until(async () => expect(await checkpointAt(ben)).toBe(before));
    await new SharedStore(ada.node, name).answer("store erase --yes");
    const after = await checkpointAt(ada);
    expect(after).not.toBe(before);
    await until(async () => expect(await checkpointAt(ben)).toBe(after));
  }

  /** Returns a checked copy of the new generation. */
  async #backUp(keeper: Daemon): Promise<string> {
    await keeper.answer("keeper", "backup");
    await keeper.answer("keeper", "verify");
    const copy = temporaryDirectory();
    cpSync(globSync(this.#path("keeper-backup/generations/*")).sort().at(-1)!, copy, { recursive: true });
    await keeper.answer("keeper", "verify", "--data", copy);
    return copy;
  }

  async #recoverFromBackup(keeper: KeeperDaemon, words: readonly string[]): Promise<void> {
    const restored = newKeeper({ ...IN_PROCESS, directory: await this.#backUp(keeper), port: keeper.port });
    await keeper.stop();
    const [recovered] = await Promise.all([this.#node("recovered"), restored.start()]);
    await recovered.node.answer("team", "join", ...words);
    await this.#expectWhole(recovered);
    await Promise.all([recovered.node.stop(), restored.stop()]);
    expect([await keeper.errors, await restored.errors]).toEqual(["", ""]);
  }

  async #write({ node }: SharedStore, key: string): Promise<void> {
    const { data, hasRows } = this.#team;
    const store = new SharedStore(node, data);
    // A newcomer's copy opens empty, and refuses a row until the table has arrived.
    if (hasRows) await store.shows("list issues", /a1 [^]*a2 /);
    else await until(() => store.answer("store status"));
    await store.answer(hasRows ? `insert issues id=${key} title=written` : `put ${key} written`);
    this.#reads.push([data, hasRows ? `get issues ${key}` : `get ${key}`, /written/]);
  }

  async #expectWhole(...roots: readonly SharedStore[]): Promise<void> {
    const { file } = this.#team;
    for (const { node } of roots) {
      for (const [store, line, shown] of this.#reads) await new SharedStore(node, store).shows(line, shown);
      if (file === undefined) continue;
      const path = join(temporaryDirectory(), "big");
      await until(() => new SharedStore(node, file[0]).answer(`get big --output ${path}`));
      expect(createHash("sha256").update(readFileSync(path)).digest("hex").slice(0, 16)).toBe(file[1]);
    }
    // This also compares their states.
    for (const root of roots) await root.answer("store verify");
  }

  async #node(name: string): Promise<SharedStore> {
    const { env, root } = this.#team;
    return new SharedStore(await startNode({ ...IN_PROCESS, env, directory: this.#path(name) }), root);
  }

  async #keeper(): Promise<KeeperDaemon> {
    const keeper = newKeeper({ directory: this.#path("keeper") });
    await keeper.start("--backup", this.#path("keeper-backup"));
    return keeper;
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}
