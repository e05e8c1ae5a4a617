import { useJoin, useSnapshot } from "@lattice/react";
import { newToken } from "../api.ts";
import { account, app } from "../app.ts";
import { DEVICE_NAME } from "../device-name.ts";
import { ActionForm, choicesIn, PhraseInput, TextInput } from "./action-form.tsx";
import { FinishReturn } from "./finish-return.tsx";

/** Shown in a browser that has no team. */
export function Welcome() {
  const { isJoining, progress } = useJoin();
  const { isPhraseSaved } = useSnapshot(account.status).value;
  return (
    <>
      <p role="status">
        {isJoining
          ? "One moment…"
          : "Create a team, or open an invite link. Only its members can read its data."}
      </p>
      {progress && <progress aria-label="Joining" value={progress.step?.fraction} />}
      <FinishReturn />
      <NewTeam />
      {!isPhraseSaved && (
        <details>
          <summary>I have an account</summary>
          <small>Choose “Add a device” on another device, or enter your recovery phrase.</small>
          <Recover />
        </details>
      )}
    </>
  );
}

export function NewTeam() {
  const { create } = useJoin();
  return (
    <ActionForm button="Create" action={async ({ name }) => create({ name, token: await newToken() })}>
      <TextInput name="name" label="Team name" />
    </ActionForm>
  );
}

/** Teams that do not come back show as problems of the account. */
export function Recover({ button = "Recover", label = "Recovery phrase" }) {
  return (
    <ActionForm
      button={button}
      action={(values) => app.recover({ ...choicesIn(values), phrase: values.phrase, name: DEVICE_NAME })}
    >
      <PhraseInput label={label} />
    </ActionForm>
  );
}
