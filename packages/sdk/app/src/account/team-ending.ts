/** Computes `team.end`, which says that an open team was deleted, has removed this device, or was closed by another tab. */
import { problemOf, type StoreStatus } from "@lattice/handle";
import type { Listeners } from "@lattice/store/live";
import type { PreviewedSnapshot } from "../preview/previewed-live.ts";
import type { Watched } from "../reading/watched.ts";
import type { TeamEnd } from "../team.ts";

/** The parts of a team that show its end. */
interface EndSources {
  readonly status: Watched<StoreStatus>;
  /** Its error is that of all live values of the team. */
  readonly members: Pick<Watched<unknown>, "read" | "watch">;
  readonly closed: AbortSignal;
  readonly listeners: Listeners;
}

/**
 * Runs a call with which the user ends these teams, so that their `end` does not report the result as news. The node's
 * streams may report it even after the call, so only a failure undoes that.
 */
export async function whileEnding<Result>(
  teams: readonly { readonly ending: TeamEnding }[],
  call: () => Promise<Result>,
): Promise<Result> {
  const releases = teams.map(({ ending }) => ending.hold());
  try {
    return await call();
  } catch (error) {
    for (const release of releases) release();
    throw error;
  }
}

export class TeamEnding {
  readonly #sources: EndSources;
  /** Set while `end` keeps its value; see `whileEnding`. */
  #held: { readonly end: TeamEnd | undefined } | undefined;

  constructor(sources: EndSources) {
    this.#sources = sources;
  }

  get end(): TeamEnd | undefined {
    if (this.#held !== undefined) return this.#held.end;
    const { status, members, closed } = this.#sources;
    const { membership } = status.read().value;
    // The app's own `close` fails the live values too.
    const error = closed.aborted ? undefined : members.read().error;
    if (membership === "deleted" || (error && problemOf(error).code === "team-deleted")) return "deleted";
    // The error has `details.opening` if the team has had only a preview.
    if (error?.code === "closed" && error.details["opening"] === undefined) return "closed";
    return membership === "left" || membership === "removed" ? "removed" : undefined;
  }

  /** The state of the members, which is ready only once the status has arrived too. Only that shows a removal. */
  read(): PreviewedSnapshot<unknown> {
    const members = this.#sources.members.read();
    const { isReady, error } = this.#sources.status.read();
    return isReady || error !== undefined ? members : { ...members, isReady: false };
  }

  watch(onChange: () => void): () => void {
    const { members, status } = this.#sources;
    const stops = [members.watch(onChange), status.watch(onChange)];
    return () => stops.forEach((stop) => stop());
  }

  /** Keeps the value of `end` until the returned function is called. */
  hold(): () => void {
    this.#held = { end: this.end };
    return () => {
      this.#held = undefined;
      this.#sources.listeners.notify();
    };
  }
}
