import { useField, useLive, usePrivate, useRow, useSnapshot, useTeam } from "@lattice/react";
import { Conflict, LineField, Link } from "@lattice/screens";
import { lazy, Suspense } from "react";
import { Activity } from "./activity.tsx";
import { app, LABELS, type Column, type Issue } from "./app.ts";
import { Comments } from "./comments.tsx";
import { Image } from "./image.tsx";
import { SaveState } from "./save-state.tsx";
import { views } from "./types.ts";

// The editor is larger than the rest of the app, so it loads with the first issue.
const Description = lazy(async () => ({ default: (await import("./description.tsx")).Description }));

const focus = (link: HTMLElement | null) => link?.focus();

export function IssueView({ issue, columns }: { issue: Issue; columns: readonly Column[] }) {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const title = useField(issue, "title");
  const column = useField(issue, "column");
  const notes = usePrivate(app.account)?.tables.notes;
  const note = useField(notes, issue.id, "text");
  const viewCount = useSnapshot(team.storeOf(views)).value?.[issue.id] ?? 0;
  // Without an id, `useRow` does not look at the table.
  const storedNote = useRow(notes!, notes && issue.id);
  return (
    <article aria-label="Issue">
      <div className="row">
        <Link to="/" className="button" ref={focus}>
          Close
        </Link>
        <SaveState issue={issue} title={title.value} note={storedNote} />
        {canWrite && (
          <button className="danger" onClick={() => void issue.$delete()}>
            Delete
          </button>
        )}
      </div>
      <LineField className="title" aria-label="Title" readOnly={!canWrite} field={title} />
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
      {notes && <small>The Undo button leaves your private note alone.</small>}
      <Comments issue={issue} canWrite={canWrite} />
      <Activity issue={issue} columns={columns} />
    </article>
  );
}

function toggle(issue: Issue, label: string) {
  return issue.$set({ labels: issue.labels.includes(label) ? { remove: [label] } : { add: [label] } });
}
