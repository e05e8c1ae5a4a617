import { useJoin, useTeam } from "@lattice/react";
import { newToken } from "../api.ts";
import { app } from "../app.ts";
import { ActionForm, TextInput } from "./action-form.tsx";

/** The way on for a team whose admins are gone. */
export function CopyTeam() {
  const team = useTeam(app);
  const { open } = useJoin();
  async function copy({ name, phrase, force }: Record<string, string>) {
    const made = await team.copy({ name, token: await newToken(), phrase, acceptIncomplete: force === "on" });
    await made.close();
    await open(made.id);
    return made.store.joinProblems;
  }
  return (
    <details>
      <summary>Copy the team</summary>
      <small>You own the copy, and invite the others again. This team stays as it is.</small>
      <ActionForm button="Make a copy" canForce action={copy}>
        <TextInput name="name" label="Name of the copy" />
      </ActionForm>
    </details>
  );
}
