/** Implements `app.onNotice`. It watches each team of the account at the node, and opens none. */
import type { Device, TeamInfo } from "@lattice/handle";
import { RetryingStream } from "@lattice/model/internal/retrying-stream";
import type { Live } from "@lattice/store/live";
import { withCalls } from "../account/device-calls.ts";
import { RETRY_MS } from "../limits.ts";
import { noticeOf } from "./notice-of.ts";
import type { AppNotice } from "./notice-types.ts";

interface Listening {
  readonly teams: Live<readonly TeamInfo[]>;
  readonly device: () => Promise<Device>;
  readonly listener: (notice: AppNotice) => unknown;
  /** The notices that have arrived since then come first. */
  readonly sinceMs: number;
}

/** Reports notices until the signal aborts. */
export function hearAllTeams(listening: Listening, signal: AbortSignal): void {
  const { teams, device, listener, sinceMs } = listening;
  const streamByTeam = new Map<string, RetryingStream>();
  /** Each attempt reads from `sinceMs` again, and so does another tab that takes over the node. */
  const heardIds = new Set<string>();
  const report = async (notice: AppNotice): Promise<unknown> => listener(notice);

  const read = async (id: string, attempt: AbortSignal): Promise<void> =>
    await withCalls(await device(), async (calls) => {
      for await (const info of calls.stream("watchNotices", { store: id, sinceMs }, { signal: attempt })) {
        const team = teams.getSnapshot().value.find((each) => each.id === id);
        if (attempt.aborted || team === undefined || heardIds.has(info.id)) continue;
        heardIds.add(info.id);
        const notice = noticeOf(info, { id: info.fromPerson, name: info.fromName });
        // oxlint-disable-next-line no-console -- An uncaught error would end a program in Node.
        report({ ...notice, team: { id, name: team.name } }).catch(console.error);
      }
    });

  const watch = (wanted: readonly string[]): void => {
    for (const [id, stream] of streamByTeam) {
      if (wanted.includes(id)) continue;
      stream.stop();
      streamByTeam.delete(id);
    }
    for (const id of wanted.filter((each) => !streamByTeam.has(each))) {
      // The account's status shows a failed team.
      const onError = (): void => undefined;
      const stream = new RetryingStream({ read: (attempt) => read(id, attempt), onError, retryMs: RETRY_MS });
      streamByTeam.set(id, stream);
      stream.restart();
    }
  };
  const followTeams = (): void =>
    watch(teams.getSnapshot().value.flatMap(({ id, state }) => (state === "member" ? id : [])));

  const unsubscribe = teams.subscribe(followTeams);
  followTeams();
  signal.addEventListener("abort", () => {
    unsubscribe();
    watch([]);
  });
}
