import { useDraft, useRows, useTeam } from "@lattice/react";
import { app, type Issue } from "./app.ts";
import { LineForm } from "./line-form.tsx";

const draftOf = (issueId: string) => `comment ${issueId}`;

export function Comments({ issue, canWrite }: { issue: Issue; canWrite: boolean }) {
  const { tables } = useTeam(app);
  const comments = useComments(issue);
  return (
    <section aria-label="Comments">
      <h2>Comments</h2>
      {comments.map(({ id, text, $author, $created }) => (
        <p key={id} className="comment">
          <small>
            <b>{$author.name}</b> {new Date($created).toLocaleString()}
          </small>
          {text}
        </p>
      ))}
      {canWrite ? (
        <LineForm
          label="New comment"
          action="Comment"
          draft={draftOf(issue.id)}
          onSubmit={(text) => tables.comments.insert({ issue: issue.id, text })}
        />
      ) : (
        <UnsentComment issueId={issue.id} />
      )}
    </section>
  );
}

/** Shows a half-written comment that cannot be sent now, so that its author can copy it. */
export function UnsentComment({ issueId }: { issueId: string }) {
  const text = useUnsentComment(issueId);
  if (text === "") return null;
  return (
    <p className="comment">
      <small>Your comment is not sent. Copy it before you leave the page.</small>
      {text}
    </p>
  );
}

export function useComments(issue: Issue) {
  return useRows(useTeam(app).tables.comments, { where: { issue: issue.id } });
}

export function useUnsentComment(issueId: string): string {
  const [text] = useDraft(useTeam(app), draftOf(issueId));
  return text;
}
