import { useField, useLive, useTeam } from "@lattice/react";
import { lazy, Suspense } from "react";
import { app, LABELS, STATUSES, type Issue } from "./app.ts";
import { Comments } from "./comments.tsx";
import { Conflict } from "./conflict.tsx";
import { Image } from "./image.tsx";

// The editor is larger than the rest of the app, so it loads with the first issue.
const Description = lazy(async () => ({ default: (await import("./description.tsx")).Description }));

export function IssueView({ issue, onClose }: { issue: Issue; onClose: () => void }) {
  const { canWrite } = useLive(useTeam(app).me);
  const title = useField(issue, "title");
  const status = useField(issue, "status");
  const isSaved = issue.$heldBy.length > 0;
  return (
    <article aria-label="Issue">
      <div className="row">
        <button onClick={onClose}>Close</button>
        <small role="status" className={isSaved ? "dot good" : "dot"}>
          {isSaved ? "Saved with the team" : "Only on this device"}
        </small>
        {canWrite && (
          <button className="danger" onClick={() => void issue.$delete()}>
            Delete
          </button>
        )}
      </div>
      <input className="title" aria-label="Title" readOnly={!canWrite} {...title} />
      {title.error && <p role="alert">{title.error}</p>}
      <Conflict field="title" versions={issue.$conflicts.title} />
      <small>
        Opened by {issue.$author.name} on {new Date(issue.$created).toLocaleDateString()}
      </small>
      <fieldset disabled={!canWrite} className="row">
        <select aria-label="Status" {...status}>
          {STATUSES.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
        {LABELS.map((label) => (
          <button
            key={label}
            className="label"
            aria-pressed={issue.labels.includes(label)}
            onClick={() => void toggle(issue, label)}
          >
            {label}
          </button>
        ))}
      </fieldset>
      <Conflict field="status" versions={issue.$conflicts.status} />
      <div className="description">
        <Suspense>
          <Description field={issue.description} canWrite={canWrite} />
        </Suspense>
      </div>
      <Image issue={issue} canWrite={canWrite} />
      <Comments issue={issue} canWrite={canWrite} />
    </article>
  );
}

function toggle(issue: Issue, label: string) {
  return issue.$set({ labels: issue.labels.includes(label) ? { remove: [label] } : { add: [label] } });
}
