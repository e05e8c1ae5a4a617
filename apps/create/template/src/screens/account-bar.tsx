import { useSnapshot } from "@lattice/react";
import { account } from "../app.ts";
import { wordsFor } from "../problems.ts";
import { ActionForm, choicesIn, TextInput } from "./action-form.tsx";
import { ChangeAccount } from "./change-account.tsx";
import { Devices } from "./devices.tsx";
import { SavePhrase } from "./save-phrase.tsx";
import { Recover } from "./welcome.tsx";

export function AccountBar() {
  const { state, name, isPhraseSaved, isSaved, teams, problems } = useSnapshot(account.status).value;
  if (state === "none" || (teams.length === 0 && !isPhraseSaved && problems.length === 0)) return null;
  const warnings = [...new Set(problems.map(wordsFor))];
  return (
    <>
      {name === "" && state === "active" && <Name />}
      {warnings.map((warning) => (
        <small key={warning}>{warning}</small>
      ))}
      {!isPhraseSaved && <SavePhrase />}
      <details>
        <summary>
          {name || "Your account"} · {isSaved ? "Your phrase brings everything back" : "Not fully saved yet"}
        </summary>
        {name !== "" && <Name />}
        {isPhraseSaved && <Devices />}
        {(state === "ended" || teams.some((team) => team.state === "missing")) && <Recover />}
        {teams
          .filter((team) => state === "active" && team.state !== "member")
          .map((team) => (
            <ActionForm
              key={team.id}
              button={`I am no longer in ${team.name}`}
              canForce
              action={(values) => account.leave(team, choicesIn(values))}
            >
              <label>
                <input type="checkbox" required aria-label={`Confirm leaving ${team.name}`} /> All my devices
                leave it, and this copy is deleted.
              </label>
            </ActionForm>
          ))}
        {state === "active" && <ChangeAccount />}
        <ActionForm button="Download my data" canForce action={({ force }) => download(force === "on")} />
        <ActionForm
          button="Sign out"
          canForce
          action={({ force }) => account.signOut({ force: force === "on" })}
        />
        {state === "active" && (
          <ActionForm
            button="Delete my account"
            canForce
            action={(values) => account.delete(choicesIn(values))}
          >
            <label>
              <input type="checkbox" required aria-label="Confirm the deletion" /> I leave all teams. Those
              without other members are deleted.
            </label>
          </ActionForm>
        )}
      </details>
    </>
  );
}

function Name() {
  return (
    <ActionForm button="Save name" action={({ name }) => account.rename(name)}>
      <TextInput name="name" label="Your name" />
    </ActionForm>
  );
}

async function download(force: boolean): Promise<void> {
  const href = URL.createObjectURL(await account.export({ force }));
  Object.assign(document.createElement("a"), { href, download: "my-data.zip" }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
