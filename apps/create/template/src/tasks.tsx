import type { RowOf } from "@lattice/app";
import { useField, useLive, useRows, useTeam } from "@lattice/react";
import { useState, type SubmitEvent } from "react";
import { app } from "./app.ts";

export function Tasks() {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const tasks = useRows(team.tables.tasks, { orderBy: "-$created" });
  const [title, setTitle] = useState("");

  function add(event: SubmitEvent) {
    event.preventDefault();
    void team.tables.tasks.insert({ title });
    setTitle("");
  }

  return (
    <fieldset disabled={!canWrite}>
      <form onSubmit={add}>
        <input
          aria-label="New task"
          placeholder="New task"
          required
          value={title}
          onChange={(event) => setTitle(event.target.value)}
        />
        <button>Add</button>
      </form>
      <ul>
        {tasks.map((task) => (
          <Task key={task.id} task={task} />
        ))}
      </ul>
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
      <input aria-label="Title" title={title.error} {...title} />
      <button aria-label={`Delete ${task.title}`} onClick={() => void task.$delete()}>
        ✕
      </button>
    </li>
  );
}
