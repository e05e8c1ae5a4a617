import { useRows, useTeam } from "@lattice/react";
import { app, type Issue } from "./app.ts";
import { LineForm } from "./line-form.tsx";

export function Comments({ issue, canWrite }: { issue: Issue; canWrite: boolean }) {
  const { tables } = useTeam(app);
  const comments = useRows(tables.comments, { where: { issue: issue.id } });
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
      {canWrite && (
        <LineForm
          label="New comment"
          action="Comment"
          onSubmit={(text) => tables.comments.insert({ issue: issue.id, text })}
        />
      )}
    </section>
  );
}
