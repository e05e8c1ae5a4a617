/** Implements `team.notify`. From the call on, the team counts the notice as an unsaved write. */
import { checkOptions } from "@lattice/model/check-options";
import type { Person } from "../people/people.ts";
import { invalid } from "../schema/table-schema.ts";
import type { TeamParts } from "../team-parts.ts";
import type { NoticeText } from "./notice-types.ts";

/** `recipientsOf` may refuse the people or name others. It runs when the earlier writes are on disk. */
export async function notify(
  parts: TeamParts,
  to: readonly (Person | string)[],
  text: NoticeText,
  recipientsOf = async (ids: string[]): Promise<string[]> => ids,
): Promise<void> {
  const ids =
    Array.isArray(to) && to.map((each?: Person | string) => (each as Person | undefined)?.id ?? each);
  if (ids === false || !ids.every((id) => typeof id === "string"))
    throw invalid("notify needs an array of people, or of their ids or names");
  // The node checks the other fields.
  checkOptions("notify", text, { title: "string" });
  const { title, body, url, tag, ...others } = text;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw invalid(`a notice has no field "${unknown}": use title, body, url or tag`);

  // The first step lets a transaction around this call end. `flush` then waits for its write too.
  const sent = Promise.resolve()
    .then(() => Promise.all([parts.writer.flush(), parts.texts.flush(), parts.inOwnStores("save")]))
    .then(() => recipientsOf(ids))
    .then((recipients) => parts.tablesStore.operations.notify({ to: recipients, title, body, url, tag }));
  // Only the caller gets the error, because a saving step must not reject.
  const saved = Promise.allSettled([sent]).then(parts.noteUnsaved());
  const save = (): Promise<void> => saved;
  parts.savingSteps.add(save);
  await saved;
  parts.savingSteps.delete(save);
  await sent;
}
