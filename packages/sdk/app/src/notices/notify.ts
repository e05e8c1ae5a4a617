/** Implements `team.notify`. From the call on, the team counts the notice as an unsaved write. */
import type { Person } from "../people/people.ts";
import { invalid } from "../schema/table-schema.ts";
import type { TeamParts } from "../team-parts.ts";
import { countAsUnsaved } from "../writing/count-as-unsaved.ts";
import type { NoticeText } from "./notice-types.ts";

/** A circle passes `findRecipients`, which replaces `to`. It runs when the earlier writes are on disk. */
export async function notify(
  parts: TeamParts,
  to: readonly (Person | string)[],
  text: NoticeText,
  findRecipients?: () => Promise<string[]>,
): Promise<void> {
  const ids =
    Array.isArray(to) && to.map((each?: Person | string) => (each as Person | undefined)?.id ?? each);
  if (ids === false || !ids.every((id) => typeof id === "string"))
    throw invalid("notify needs an array of people, or of their ids or names");
  // The node checks the other fields.
  const { title, body, url, tag } = text;

  // The first step lets a transaction around this call end. `flush` then waits for its write too.
  const sent = Promise.resolve()
    .then(() => Promise.all([parts.writer.flush(), parts.texts.flush(), parts.inOwnStores("save")]))
    .then(() => findRecipients?.() ?? ids)
    .then((recipients) => parts.tablesStore.operations.notify({ to: recipients, title, body, url, tag }));
  await countAsUnsaved(parts, sent);
}
