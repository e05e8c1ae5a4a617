import { useSnapshot } from "@lattice/react";
import { account } from "../app.ts";
import { ActionForm, choicesIn } from "./action-form.tsx";
import { Recover } from "./welcome.tsx";

/** Moves this browser and its teams into another account of its user, or into a fresh one. */
export function ChangeAccount() {
  const { isPhraseSaved, problems } = useSnapshot(account.status).value;
  return (
    <>
      {problems.some(({ code }) => code === "move-unfinished" || code === "team-not-in-account") && (
        <ActionForm button="Save my account" action={({ phrase }) => account.save({ phrase })} />
      )}
      <details>
        <summary>I have another account</summary>
        <Recover button="Move there" label="Phrase of your other account" />
      </details>
      {isPhraseSaved && (
        <details>
          <summary>I have lost my phrase</summary>
          <small>You keep your teams. If you can, do this on your oldest device.</small>
          <ActionForm
            button="Make a new phrase"
            canForce
            action={(values) => account.newPhrase(choicesIn(values))}
          />
        </details>
      )}
    </>
  );
}
