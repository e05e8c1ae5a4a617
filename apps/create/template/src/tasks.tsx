import type { RowOf } from "@lattice/app";
import { useDraft, useField, useLive, useRows, useTeam } from "@lattice/react";
import { Avatar, Conflict, Icon, LineField, Link } from "@lattice/screens";
import type { SubmitEvent } from "react";
import { app } from "./app.ts";

export function Tasks() {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const tasks = useRows(team.tables.tasks, { orderBy: "-$created" });
  const [title, setTitle] = useDraft(team, "new task");

  function add(event: SubmitEvent) {
    event.preventDefault();
    void team.tables.tasks.insert({ title });
    setTitle("");
  }

  return (
    <fieldset className="tasks" disabled={!canWrite}>
      <hgroup>
        <h1>Tasks</h1>
        <p>{canWrite ? `${tasks.filter(({ isDone }) => !isDone).length} open` : "Read only"}</p>
      </hgroup>
      <form onSubmit={add}>
        <input
          aria-label="New task"
          placeholder="New task"
          autoComplete="off"
          required
          value={title}
          onChange={({ target: { value } }) => setTitle(value.trim() === "" ? "" : value)}
        />
        <button className="lattice-primary">Add</button>
      </form>
      <ul>
        {tasks.map((task) => (
          <Task key={task.id} task={task} />
        ))}
      </ul>
      {tasks.length === 0 && (
        <div className="lattice-empty">
          <Icon name="check" />
          <h2>No tasks yet</h2>
          <p>Your team sees each new task at once.</p>
        </div>
      )}
    </fieldset>
  );
}

function Task({ task }: { task: RowOf<typeof app, "tasks"> }) {
  const title = useField(task, "title");
  return (
    <li>
      <input
        type="checkbox"
        aria-label={`Done: ${task.title}`}
        checked={task.isDone}
        onChange={() => void task.$set({ isDone: !task.isDone })}
      />
      <LineField className="title" aria-label="Title" field={title} />
      <button
        className="delete lattice-quiet"
        aria-label={`Delete ${task.title}`}
        onClick={() => void task.$delete()}
      >
        <Icon name="trash" />
      </button>
      <Link to={`/tasks/${task.id}`} aria-label={`Open ${task.title}`}>
        <Avatar name={task.$author.name} />
        <Icon name="right" />
      </Link>
      <Conflict field="title" versions={task.$conflicts.title} />
    </li>
  );
}
