import type { NoticeInfo } from "@lattice/handle";
import type { Notice } from "./notice-types.ts";

/** Gives a notice of the node its public form, which leaves out the empty texts. */
export function noticeOf<Sender>(info: NoticeInfo, from: Sender): Omit<Notice, "from"> & { from: Sender } {
  const { id, title, body, url, tag, writtenMs } = info;
  return {
    id,
    from,
    title,
    ...(body && { body }),
    ...(url && { url }),
    ...(tag && { tag }),
    written: new Date(writtenMs),
  };
}
