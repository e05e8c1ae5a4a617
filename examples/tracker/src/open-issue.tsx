import { useLive, useRow, useTeam } from "@lattice/react";
import { Link } from "@lattice/screens";
import { useEffect, useRef } from "react";
import { app, type Column } from "./app.ts";
import { UnsentComment } from "./comments.tsx";
import { IssueView } from "./issue-view.tsx";
import { views } from "./types.ts";

/** The issue that the address names. Anybody may delete it while it is open. */
export function OpenIssue({ id, columns }: { id: string; columns: readonly Column[] }) {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const issue = useRow(team.tables.issues, id);
  const isCounted = useRef(false);
  useEffect(() => {
    if (isCounted.current || !canWrite || issue === undefined) return;
    isCounted.current = true;
    void team.storeOf(views).submit({ issue: issue.id });
  }, [team, canWrite, issue]);

  if (issue) return <IssueView issue={issue} columns={columns} />;
  return (
    <article aria-label="Issue">
      <div className="row">
        <Link to="/" className="button">
          Close
        </Link>
      </div>
      <h2>This issue is not here</h2>
      <p role="status">
        It has not arrived yet, or somebody has deleted it or its column. Look in the trash.
      </p>
      <UnsentComment issueId={id} />
    </article>
  );
}
