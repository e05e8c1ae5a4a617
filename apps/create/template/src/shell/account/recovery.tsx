import { useSnapshot } from "@lattice/react";
import { useState } from "react";
import { account } from "../../app.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { track } from "../running-actions.ts";
import { Progress } from "../start/progress.tsx";
import { useRecovery } from "../start/sign-in.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { PhraseField } from "./phrase-field.tsx";
import { addPasskey } from "./save-account.tsx";
import { usePasskeys } from "./use-passkeys.ts";
import { CheckWords, ShowWords } from "./words.tsx";

/** The ways back into the account. */
export function Recovery() {
  const { isPhraseSaved, passkeyCount = 0, problems } = useSnapshot(account.status).value;
  const offersPasskeys = usePasskeys() && isPhraseSaved;
  const mayHavePasskey = offersPasskeys && passkeyCount > 0;
  const needsWords = problems.some(({ code }) => code === "phrase-unconfirmed" || code === "phrase-lost");
  return (
    <section>
      <h3>Signing in</h3>
      {offersPasskeys && (
        <DialogRow
          icon="key"
          label="Add a passkey"
          detail={passkeyCount > 0 && `You have added ${passkeyCount}`}
        >
          <p>A passkey signs you in with your fingerprint, face or PIN. First confirm that it is you.</p>
          <ActionForm button="Add a passkey" closes action={addPasskey}>
            <PhraseField offersPasskey={passkeyCount > 0} />
          </ActionForm>
        </DialogRow>
      )}
      {mayHavePasskey && (
        <DialogRow icon="words" label="Show my words" title="Your recovery phrase">
          <ShowWords />
        </DialogRow>
      )}
      {needsWords && (
        <DialogRow icon="check" label="I have my words" title="Your recovery phrase">
          <CheckWords />
        </DialogRow>
      )}
      {isPhraseSaved && (
        <DialogRow icon="warning" label="I have lost my passkey or words" title="Lost your passkey or words?">
          <LostPhrase mayHavePasskey={mayHavePasskey} />
        </DialogRow>
      )}
      <DialogRow icon="swap" label="I have another account">
        <p>Move this browser and its teams into your other account.</p>
        <Recover button="Move there" label="Phrase of your other account" />
      </DialogRow>
    </section>
  );
}

/** A new phrase cannot do all that the old one could, so the user first looks for a passkey that still holds that. */
function LostPhrase({ mayHavePasskey }: { mayHavePasskey: boolean }) {
  const [hasTriedPasskey, setTriedPasskey] = useState(false);
  return (
    <>
      {mayHavePasskey && (
        <>
          <p>Try your passkey first. If it still works, you need no new phrase.</p>
          <ShowWords onTried={() => setTriedPasskey(true)} />
        </>
      )}
      {hasTriedPasskey && <p className="divider">or</p>}
      {(hasTriedPasskey || !mayHavePasskey) && (
        <ActionForm
          button="Make a new phrase"
          look={mayHavePasskey ? "secondary" : "primary"}
          closes
          canForce
          action={(values) => track(account.newPhrase(choicesIn(values)), "move")}
        >
          <p>
            You keep your teams, and save your account again with a new passkey or new words. If you can, do
            this on your oldest device.
          </p>
        </ActionForm>
      )}
    </>
  );
}

/** Empty unless a warning of the account calls for one of these. */
export function Repairs() {
  const { state, teams, problems } = useSnapshot(account.status).value;
  const lostTeams = teams.filter((team) => state === "active" && team.state !== "member");
  return (
    <section>
      {problems.some(({ code }) => code === "move-unfinished" || code === "team-not-in-account") && (
        <ActionForm button="Finish saving" action={({ phrase }) => account.save({ phrase })} />
      )}
      {(state === "ended" || teams.some((team) => team.state === "missing")) && (
        <DialogRow icon="key" label="Sign in again">
          <Recover button="Sign in" />
        </DialogRow>
      )}
      {lostTeams.map((team) => (
        <DialogRow key={team.id} icon="leave" label={`I am no longer in ${team.name}`} isDanger>
          <p>All your devices leave the team, and this copy is deleted. It may be your last.</p>
          <ActionForm
            button="Leave and delete my copy"
            look="danger"
            closes
            canForce
            action={(values) => account.leave(team, choicesIn(values))}
          />
        </DialogRow>
      ))}
    </section>
  );
}

function Recover({ button, label }: { button: string; label?: string }) {
  const { recover, progress } = useRecovery();
  const action = (values: Values) => (values.bringTeams ? track(recover(values), "move") : recover(values));
  return (
    <ActionForm button={button} closes action={action}>
      <PhraseField label={label} />
      <Progress progress={progress} />
    </ActionForm>
  );
}
