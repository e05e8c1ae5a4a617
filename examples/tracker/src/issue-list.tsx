import { useLive, useRows, useTeam } from "@lattice/react";
import { useState } from "react";
import { app, LABELS, STATUSES, type Issue } from "./app.ts";
import { LineForm } from "./line-form.tsx";
import { Online } from "./online.tsx";

const ORDERS = { newest: "-$created", "last changed": "-$updated", title: "title" } as const;
const PAGE_SIZE = 50;

export function IssueList({ openId, onOpen }: { openId: string | undefined; onOpen: (id: string) => void }) {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const [search, setSearch] = useState("");
  const [status, setStatus] = useState<Issue["status"]>();
  const [label, setLabel] = useState<string>();
  const [order, setOrder] = useState<keyof typeof ORDERS>();
  const [limit, setLimit] = useState(PAGE_SIZE);
  const issues = useRows(team.tables.issues, {
    where: { status, labels: { has: label }, title: { contains: search || undefined } },
    orderBy: ORDERS[order ?? "newest"],
    limit,
  });
  return (
    <section aria-label="Issues">
      {canWrite && (
        <LineForm
          label="New issue"
          action="Add"
          onSubmit={(title) => onOpen(team.tables.issues.insert({ title }).id)}
        />
      )}
      <div className="filters">
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          onChange={(event) => setSearch(event.target.value)}
        />
        <Choice label="Any status" options={STATUSES} onChange={setStatus} />
        <Choice label="Any label" options={LABELS} onChange={setLabel} />
        <Choice label="Sort by" options={["newest", "last changed", "title"]} onChange={setOrder} />
      </div>
      <ul className="issues">
        {issues.map((issue) => (
          <li key={issue.id}>
            <button aria-current={issue.id === openId} onClick={() => onOpen(issue.id)}>
              <strong>{issue.title}</strong>
              <Online viewing={issue.id} />
              <small>
                <span className={`dot ${issue.status}`}>{issue.status}</span>
                {issue.labels.map((each) => (
                  <span key={each} className="label">
                    {each}
                  </span>
                ))}
                {Object.keys(issue.$conflicts).length > 0 && <span className="label warning">conflict</span>}
              </small>
            </button>
          </li>
        ))}
      </ul>
      {issues.length === 0 && <p className="quiet">No issues.</p>}
      {issues.length === limit && <button onClick={() => setLimit(limit + PAGE_SIZE)}>Show more</button>}
    </section>
  );
}

function Choice<Option extends string>(props: {
  label: string;
  options: readonly Option[];
  onChange: (option?: Option) => void;
}) {
  const { label, options, onChange } = props;
  return (
    <select aria-label={label} onChange={(event) => onChange(options[event.target.selectedIndex - 1])}>
      {[label, ...options].map((option) => (
        <option key={option}>{option}</option>
      ))}
    </select>
  );
}
