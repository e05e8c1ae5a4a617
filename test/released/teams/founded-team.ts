import { copyFileSync, cpSync } from "node:fs";
import { join } from "node:path";
import { IN_PROCESS, newKeeper, startNode, type Daemon, type Release } from "../../harness/daemons/index.ts";
import type { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { suiteDirectory, temporaryDirectory } from "../../harness/temporary-directory.ts";
import { found, nodeOf, teamAt } from "./kept-team.ts";

export interface RunningTeam {
  /** The founder, who has updated to today's code. */
  readonly ann: Daemon;
  /** It still runs the release. */
  readonly keeper: KeeperDaemon;
  readonly phraseFile: string;
}

/** A release founds a team once, and each test of the `describe` that creates this object runs on a copy. */
export class FoundedTeam {
  readonly #release: Release;
  readonly #directory = suiteDirectory();
  /** The team knows its keeper by this port. It is undefined until the team is founded. */
  #port: number | undefined;

  constructor(release: Release) {
    this.#release = release;
  }

  async start(): Promise<RunningTeam> {
    this.#port ??= await this.#found();
    const keeper = newKeeper({ release: this.#release, directory: this.#copyOf("keeper"), port: this.#port });
    await keeper.start();
    const ann = await startNode({ ...IN_PROCESS, directory: this.#copyOf("ann") });
    return { ann, keeper, phraseFile: join(this.#directory, "phrase") };
  }

  /** Returns the keeper's port. */
  async #found(): Promise<number> {
    const keeper = newKeeper({ release: this.#release });
    const [ann] = await Promise.all([nodeOf(this.#release), keeper.start()]);
    copyFileSync(await found(ann, await keeper.token()), join(this.#directory, "phrase"));
    await teamAt(ann).answer("store wait keeper");
    await Promise.all([ann.stop(), keeper.stop()]);
    cpSync(ann.dataDirectory, join(this.#directory, "ann"), { recursive: true });
    cpSync(keeper.dataDirectory, join(this.#directory, "keeper"), { recursive: true });
    return keeper.port!;
  }

  #copyOf(name: string): string {
    const copy = temporaryDirectory();
    cpSync(join(this.#directory, name), copy, { recursive: true });
    return copy;
  }
}
