import { useSnapshot } from "@lattice/react";
import { useState } from "react";
import { ActionForm, type Values } from "../action-form.tsx";
import { DeleteCopy } from "../ends/delete-copy.tsx";
import { track } from "../running-actions.ts";
import { Progress } from "../start/progress.tsx";
import { useRecovery } from "../start/sign-in.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";
import { PhraseField } from "./phrase-field.tsx";
import { useAddPasskey } from "./save-account.tsx";
import { usePasskeys } from "./use-passkeys.ts";
import { CheckWords, ShowWords } from "./words.tsx";

/** The ways back into the account. */
export function Recovery() {
  const { account, texts } = useDialogScreens();
  const { isPhraseSaved, passkeyCount, problems } = useSnapshot(account.status).value;
  const addPasskey = useAddPasskey();
  const offersPasskeys = usePasskeys() && isPhraseSaved;
  const mayHavePasskey = offersPasskeys && passkeyCount > 0;
  const needsWords = problems.some(({ code }) => code === "phrase-unconfirmed" || code === "phrase-lost");
  return (
    <section>
      <h3>{texts.signingIn}</h3>
      {offersPasskeys && (
        <DialogRow
          icon="key"
          label={texts.addPasskey}
          detail={passkeyCount > 0 && texts.passkeyCount(passkeyCount)}
        >
          <p>{texts.addPasskeyHint}</p>
          <ActionForm button={texts.addPasskey} closes action={addPasskey}>
            <PhraseField offersPasskey={passkeyCount > 0} />
          </ActionForm>
        </DialogRow>
      )}
      {mayHavePasskey && (
        <DialogRow icon="words" label={texts.showWords} title={texts.yourPhrase}>
          <ShowWords />
        </DialogRow>
      )}
      {needsWords && (
        <DialogRow icon="check" label={texts.haveWords} title={texts.yourPhrase}>
          <CheckWords />
        </DialogRow>
      )}
      {isPhraseSaved && (
        <DialogRow icon="warning" label={texts.lostPhrase} title={texts.lostPhraseQuestion}>
          <LostPhrase mayHavePasskey={mayHavePasskey} />
        </DialogRow>
      )}
      <DialogRow icon="swap" label={texts.otherAccount}>
        <p>{texts.otherAccountHint}</p>
        <Recover button={texts.moveThere} label={texts.otherPhrase} />
      </DialogRow>
    </section>
  );
}

/** A new phrase cannot do all that the old one could, so the user first looks for a passkey that still holds that. */
function LostPhrase({ mayHavePasskey }: { mayHavePasskey: boolean }) {
  const { account, texts } = useDialogScreens();
  const [hasTriedPasskey, setTriedPasskey] = useState(false);
  return (
    <>
      {mayHavePasskey && (
        <>
          <p>{texts.tryPasskey}</p>
          <ShowWords onTried={() => setTriedPasskey(true)} />
        </>
      )}
      {hasTriedPasskey && <p className="lattice-divider">{texts.or}</p>}
      {(hasTriedPasskey || !mayHavePasskey) && (
        <ActionForm
          button={texts.newPhrase}
          look={mayHavePasskey ? "secondary" : "primary"}
          closes
          canForce
          action={(values) => track(account.newPhrase({ force: values.force === "on" }), "move")}
        >
          <p>{texts.newPhraseHint}</p>
        </ActionForm>
      )}
    </>
  );
}

/** Empty unless a warning of the account calls for one of these. */
export function Repairs() {
  const { account, texts } = useDialogScreens();
  const { state, teams, problems } = useSnapshot(account.status).value;
  const lostTeams = teams.filter((team) => state === "active" && team.state !== "member");
  return (
    <section>
      {problems.some(({ code }) => code === "move-unfinished" || code === "team-not-in-account") && (
        <ActionForm button={texts.finishSaving} action={({ phrase }) => account.save({ phrase })} />
      )}
      {(state === "ended" || teams.some((team) => team.state === "missing")) && (
        <DialogRow icon="key" label={texts.signInAgain}>
          <Recover button={texts.signIn} />
        </DialogRow>
      )}
      {lostTeams.map((team) => (
        <DialogRow key={team.id} icon="leave" label={texts.noLongerIn(team.name)} isDanger>
          <DeleteCopy id={team.id} />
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
