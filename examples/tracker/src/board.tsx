import { moveRow } from "@lattice/app";
import { useLive, useRows, useTeam } from "@lattice/react";
import { useState } from "react";
import { app, type Column, type Issue } from "./app.ts";
import { Card } from "./card.tsx";
import { Grip, type Place } from "./grip.tsx";
import { LineForm } from "./line-form.tsx";

const USUAL_COLUMNS = Object.entries({ todo: "To do", doing: "Doing", done: "Done" });

interface Props {
  columns: readonly Column[];
  openId: string | undefined;
}

export function Board({ columns, openId }: Props) {
  const team = useTeam(app);
  const { tables } = team;
  const me = useLive(team.me);
  const [search, setSearch] = useState("");
  const [isMine, setMine] = useState(false);
  const [lastMove, setLastMove] = useState("");
  const issues = useRows(tables.issues, {
    where: {
      $author: isMine ? me.id : undefined,
      $or: [{ title: { words: search } }, { labels: { has: search } }],
    },
    orderBy: "rank",
  });
  const issuesIn = ({ id }: Column) => issues.filter(({ column }) => column === id);

  function move(issue: Issue, to: Place) {
    const column = columns[to.list]!;
    void team.transaction(() => {
      void issue.$set({ column: column.id });
      void moveRow(team, issue, { list: issuesIn(column), to: to.at, orderBy: "rank" });
    });
    setLastMove(`${issue.title} is number ${to.at + 1} in ${column.name}.`);
  }

  async function remove(column: Column) {
    // The board may be filtered, so it does not know the number.
    const count = await tables.issues.count({ column: column.id });
    const content = count === 1 ? "its issue" : `its ${count} issues`;
    if (count === 0 || confirm(`Delete “${column.name}” and ${content} for everybody?`))
      await column.$delete();
  }

  function addUsualColumns() {
    for (const [id, name] of USUAL_COLUMNS) void tables.columns.upsert({ id, name });
  }

  return (
    <section aria-label="Board">
      <div className="filters">
        <input
          type="search"
          aria-label="Search"
          placeholder="Search titles and labels"
          onChange={(event) => setSearch(event.target.value.trim())}
        />
        <button aria-pressed={isMine} onClick={() => setMine(!isMine)}>
          Mine
        </button>
        {me.canWrite && (
          <LineForm
            label="New column"
            action="Add"
            draft="column"
            onSubmit={(name) => tables.columns.insert({ name })}
          />
        )}
      </div>
      {me.canWrite && columns.length === 0 && (
        <button onClick={addUsualColumns}>Start with the usual columns</button>
      )}
      <div className="board">
        {columns.map((column) => (
          <section key={column.id}>
            <div className="row">
              <h2>{column.name}</h2>
              <small>{issuesIn(column).length}</small>
              {me.canWrite && (
                <button
                  className="plain"
                  aria-label={`Delete ${column.name}`}
                  onClick={() => void remove(column)}
                >
                  ×
                </button>
              )}
            </div>
            <ul aria-label={column.name}>
              {issuesIn(column).map((issue) => (
                <li key={issue.id} aria-current={issue.id === openId}>
                  <Card issue={issue} />
                  {me.canWrite && <Grip id={issue.id} name={issue.title} onMove={(to) => move(issue, to)} />}
                </li>
              ))}
            </ul>
            {me.canWrite && (
              <LineForm
                label={`New issue in ${column.name}`}
                action="Add"
                draft={`issue ${column.id}`}
                onSubmit={(title) => tables.issues.insert({ title, column: column.id })}
              />
            )}
          </section>
        ))}
      </div>
      <small role="status" className="spoken">
        {lastMove}
      </small>
    </section>
  );
}
