"use client";

import { defineApp, table } from "@lattice/app";
import { TeamProvider, useRows, useTeam } from "@lattice/react";
import { z } from "zod";

const app = defineApp({ tables: { todos: table({ title: z.string().min(1) }) } });

export default function Page() {
  return (
    <TeamProvider app={app} fallback={<p>Opening your team</p>}>
      <Todos />
    </TeamProvider>
  );
}

function Todos() {
  const { todos } = useTeam(app).tables;
  const rows = useRows(todos);
  return (
    <form action={(form) => todos.insert({ title: form.get("title") })}>
      <input name="title" aria-label="New todo" required />
      {rows.map(({ id, title }) => (
        <p key={id}>{title}</p>
      ))}
    </form>
  );
}
