import type { Issue } from "./app.ts";
import { useComments, useUnsentComment } from "./comments.tsx";

interface Props {
  issue: Issue;
  /** The text in the title's field, which the issue lacks while it is invalid. */
  title: string;
  note: Pick<Issue, "$heldBy"> | undefined;
}

/** Says whether all that the issue's page shows has a copy outside this device. */
export function SaveState({ issue, title, note }: Props) {
  const rows = [issue, ...useComments(issue), ...(note ? [note] : [])];
  const hasUnsentComment = useUnsentComment(issue.id) !== "";

  function problemOf(): string | undefined {
    if (title !== issue.title) return "Title not saved";
    if (hasUnsentComment) return "Comment not sent";
    return rows.some(({ $heldBy }) => $heldBy.length === 0) ? "Only on this device" : undefined;
  }

  const problem = problemOf();
  return (
    <small role="status" className={problem ? "dot" : "dot good"}>
      {problem ?? "Saved with the team"}
    </small>
  );
}
