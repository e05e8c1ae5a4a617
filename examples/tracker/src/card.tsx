import { useLive, useSnapshot, useTeam } from "@lattice/react";
import { Link } from "@lattice/screens";
import { app, type Issue } from "./app.ts";
import { Online } from "./online.tsx";

export function Card({ issue }: { issue: Issue }) {
  const team = useTeam(app);
  const { comments, votes } = team.tables;
  const me = useLive(team.me);
  // All cards share these three queries, and show without waiting for them.
  const commentCount = useSnapshot(comments.totals({ by: "issue" })).value.get(issue.id)?.count;
  const voteCount = useSnapshot(votes.totals({ by: "issue" })).value.get(issue.id)?.count;
  const hasVoted = useSnapshot(votes.totals({ by: "issue", where: { $author: me.id } })).value.has(issue.id);
  const id = votes.ownId(issue.id);
  const vote = () => void (hasVoted ? votes.delete(id) : votes.upsert({ id, issue: issue.id }));
  return (
    <div>
      {/* A dragged card slides its link under the start of the drag, and the browser would then drag that. */}
      <Link to={`/issues/${issue.id}`} className="button plain" draggable={false}>
        {issue.title}
      </Link>
      <small className="row">
        <button className="label" aria-pressed={hasVoted} disabled={!me.canWrite} onClick={vote}>
          Vote {voteCount}
        </button>
        {issue.labels.map((each) => (
          <span key={each} className="label">
            {each}
          </span>
        ))}
        {Object.keys(issue.$conflicts).length > 0 && <span className="label warning">conflict</span>}
        {commentCount && <span>Comments: {commentCount}</span>}
        <Online viewing={issue.id} />
      </small>
    </div>
  );
}
