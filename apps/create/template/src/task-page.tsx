import { useLive, useRow, useTeam } from "@lattice/react";
import { Conflict, Link, useShell } from "@lattice/screens";
import { app } from "./app.ts";

export function TaskPage({ id }: { id: string }) {
  const team = useTeam(app);
  const { canWrite, id: myId } = useLive(team.me);
  const task = useRow(team.tables.tasks, id);
  const people = useLive(team.people);
  const choices = ["", ...people.filter(({ isPresent }) => isPresent).map((person) => person.id)];
  const { offerNotifications } = useShell();

  function nameOf(personId: string) {
    if (personId === "") return "Nobody";
    const { name = "Somebody", isPresent } = people.find((person) => person.id === personId) ?? {};
    return isPresent ? name : `${name} (not in the team)`;
  }

  async function giveTo(assignee: string) {
    await task!.$set({ assignee });
    if (assignee === "" || assignee === myId) return;
    const body = Array.from(task!.title).slice(0, 140).join("");
    await team.notify([assignee], { title: "A task for you", body, url: `/tasks/${id}`, tag: id });
    offerNotifications();
  }

  return (
    <article className="task">
      <Link to="/">All tasks</Link>
      <h1>{task?.title ?? "This task is not here"}</h1>
      <Conflict field="title" versions={task?.$conflicts.title} />
      <p>{task ? `Added by ${task.$author.name}` : "It was deleted, or has not arrived yet."}</p>
      {task && (
        <label>
          Given to{" "}
          <select value={task.assignee} disabled={!canWrite} onChange={(e) => void giveTo(e.target.value)}>
            {[...new Set([...choices, task.assignee])].map((personId) => (
              <option key={personId} value={personId} label={nameOf(personId)} />
            ))}
          </select>
        </label>
      )}
      <Conflict field="assignee" versions={task?.$conflicts.assignee} nameOf={nameOf} />
      {task && canWrite && <button onClick={() => void task.$delete()}>Delete</button>}
    </article>
  );
}
