/** Implements `team.onNotice`. All listeners of a team share one stream, which runs only while there are any. */
import type { NoticeInfo } from "@lattice/handle";
import { RetryingStream } from "@lattice/model/internal/retrying-stream";
import { Watchers } from "@lattice/model/internal/watchers";
import { RETRY_MS } from "../limits.ts";
import type { People, Person } from "../people/people.ts";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";
import { noticeOf } from "./notice-of.ts";
import type { Notice } from "./notice-types.ts";

export function onNoticeOf(parts: TeamParts): Team["onNotice"] {
  const { tablesStore, people, closed } = parts;
  const listeners = new Set<(notice: Notice) => Promise<unknown>>();
  const report = (info: NoticeInfo): void => {
    if (closed.aborted) return;
    const notice = noticeOf(info, senderOf(info, people));
    // oxlint-disable-next-line no-console -- An uncaught error would end a program in Node, with its other listeners.
    for (const listener of Array.from(listeners)) listener(notice).catch(console.error);
  };
  // A retry continues the failed watch, so all attempts share one cursor.
  let cursor = {};
  const stream = new RetryingStream({
    async read(signal) {
      // Live queries must first show the rows that were written before the notice.
      for await (const info of tablesStore.watchNotices({ signal, cursor }))
        void parts.catchUp().then(() => report(info));
    },
    // The team's status shows a failed store.
    onError: () => undefined,
    retryMs: RETRY_MS,
  });

  let isRunning = false;
  // A component often replaces its listener within one turn, and no notice must get lost in between.
  const watchers = new Watchers({
    lingerMs: 0,
    release() {
      isRunning = false;
      stream.stop();
      cursor = {};
    },
  });

  return (listener) => {
    const wrapper = async (notice: Notice): Promise<unknown> => listener(notice);
    listeners.add(wrapper);
    if (!isRunning) stream.restart();
    isRunning = true;
    return watchers.add(() => listeners.delete(wrapper));
  };
}

function senderOf({ fromPerson, fromName, fromDevice }: NoticeInfo, people: People): Person {
  const known = people.get(fromDevice);
  // The list of members has its own stream, which may not have brought a new sender yet.
  return known.name === fromName
    ? known
    : { ...known, id: fromPerson, name: fromName, isMe: fromPerson === people.me().id };
}
