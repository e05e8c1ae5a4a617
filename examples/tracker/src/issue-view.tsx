import { useField, useLive, usePrivate, useSnapshot, useTeam } from "@lattice/react";
import { lazy, Suspense } from "react";
import { Activity } from "./activity.tsx";
import { app, LABELS, type Column, type Issue } from "./app.ts";
import { Comments } from "./comments.tsx";
import { Conflict } from "./conflict.tsx";
import { Image } from "./image.tsx";
import { views } from "./types.ts";

// The editor is larger than the rest of the app, so it loads with the first issue.
const Description = lazy(async () => ({ default: (await import("./description.tsx")).Description }));

interface Props {
  issue: Issue;
  columns: readonly Column[];
  onClose: () => void;
}

export function IssueView({ issue, columns, onClose }: Props) {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const title = useField(issue, "title");
  const column = useField(issue, "column");
  const notes = usePrivate(app.account)?.tables.notes;
  const note = useField(notes, issue.id, "text");
  const viewCount = useSnapshot(team.storeOf(views)).value?.[issue.id] ?? 0;
  const isSaved = issue.$heldBy.length > 0;
  return (
    <article aria-label="Issue">
      <div className="row">
        <button autoFocus onClick={onClose}>
          Close
        </button>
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
        Opened by {issue.$author.name} on {new Date(issue.$created).toLocaleDateString()} · Views: {viewCount}
      </small>
      <fieldset disabled={!canWrite} className="row">
        <select aria-label="Column" {...column}>
          {columns.map(({ id, name }) => (
            <option key={id} value={id}>
              {name}
            </option>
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
      <Conflict
        field="column"
        versions={issue.$conflicts.column}
        nameOf={(value) => columns.find(({ id }) => id === value)?.name}
      />
      <div className="description">
        <Suspense>
          <Description field={issue.description} canWrite={canWrite} />
        </Suspense>
      </div>
      <Image issue={issue} canWrite={canWrite} />
      {notes && <textarea aria-label="Private note" placeholder="A note that only you can read" {...note} />}
      <Comments issue={issue} canWrite={canWrite} />
      <Activity issue={issue} columns={columns} />
    </article>
  );
}

function toggle(issue: Issue, label: string) {
  return issue.$set({ labels: issue.labels.includes(label) ? { remove: [label] } : { add: [label] } });
}
