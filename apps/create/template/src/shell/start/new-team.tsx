import { useJoin, useSnapshot } from "@lattice/react";
import { newToken } from "../../api.ts";
import { account } from "../../app.ts";
import { ActionForm } from "../action-form.tsx";
import { TextField } from "../ui/fields.tsx";

export function NewTeam({ closes = false }) {
  const { create } = useJoin();
  return (
    <ActionForm
      button="Create team"
      closes={closes}
      action={async ({ name, personName }) => create({ name, personName, token: await newToken() })}
    >
      <NameField />
      <TextField name="name" label="Team name" />
    </ActionForm>
  );
}

/** A person has one name in all their teams, so this asks only once. */
export function NameField() {
  const { name } = useSnapshot(account.status).value;
  return name === "" && <TextField name="personName" label="Your name" autoComplete="name" />;
}
