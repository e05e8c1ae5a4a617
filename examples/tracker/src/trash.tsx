import { problemOf, type Person } from "@lattice/app";
import { useLive, useRows, useTeam } from "@lattice/react";
import { app, type Column, type Issue } from "./app.ts";

export function Trash() {
  const team = useTeam(app);
  const { isAdmin } = useLive(team.me);
  const empty = () =>
    confirm("Erase the trash and all activity, for everybody?") &&
    team.emptyTrash().catch(async (error: unknown) => {
      const { text, advice } = problemOf(error);
      if (!advice.some(({ kind }) => kind === "force")) throw error;
      if (confirm(`${text}\n\nForce it?`)) await team.emptyTrash({ force: true });
    });
  return (
    <>
      <Deleted name="issues" />
      <Deleted name="columns" />
      {isAdmin && (
        <button className="danger" onClick={() => void empty()}>
          Empty the trash
        </button>
      )}
    </>
  );
}

function Deleted({ name }: { name: "issues" | "columns" }) {
  const table = useTeam(app).tables[name];
  const deleted = useLive<readonly { row: Issue | Column; by: Person }[]>(table.trash({ limit: 50 }));
  if (deleted.length === 0) return <small>No deleted {name}.</small>;
  return deleted.map(({ row, by }) => (
    <div key={row.id} className="row">
      <span>
        {nameOf(row)} <small>deleted by {by.name}</small>
      </span>
      <button onClick={() => void table.restore(row.id)}>Restore</button>
    </div>
  ));
}

/** Work below a column or an issue, which somebody has deleted without seeing that work. */
export function Orphans() {
  const { tables, orphans, me } = useTeam(app);
  const { isAdmin } = useLive(me);
  const [first] = useRows(tables.columns, { orderBy: "rank" });
  return useLive(orphans).map(({ table, row, parent }) => (
    <div key={row.id} className="note">
      <p role="status">
        “{nameOf(row) ?? "A vote"}” is in “{nameOf(parent.row) ?? "…"}”, which was deleted meanwhile.
      </p>
      {table === "issues" && first && (
        <button onClick={() => void row.$set({ column: first.id })}>Move to {first.name}</button>
      )}
      {parent.row && (
        <button onClick={() => void tables[parent.table].restore(parent.id)}>Restore both</button>
      )}
      {(table !== "votes" || isAdmin || row.$author.isMe) && (
        <button onClick={() => void deleteOrphan(row)}>Delete both</button>
      )}
    </div>
  ));
}

/** The parent is deleted already. Deleting it again would also hide its other orphans. */
async function deleteOrphan(row: Pick<Issue, "id" | "$delete">) {
  if (confirm(`Delete “${nameOf(row) ?? "A vote"}” too, for everybody?`)) await row.$delete();
}

/** For the remains of erased rows, which somebody had edited offline. */
export function DeleteInvalid({ table, ids }: { table: string; ids: string }) {
  const { tables, transaction } = useTeam(app);
  const remove = () =>
    confirm("Reload first: a newer version may show these rows. Delete them for everybody?") &&
    transaction(() => ids.split("\n").map((id) => tables[table as keyof typeof tables].delete(id)));
  return <button onClick={() => void remove()}>Delete the hidden {table}</button>;
}

function nameOf(row?: { id: string; name?: string; title?: string; text?: string }) {
  return row?.name ?? row?.title ?? row?.text;
}
