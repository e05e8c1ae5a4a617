import type { JoinProgress } from "@lattice/app";
import { useState } from "react";
import { account, app } from "../../app.ts";
import { PhraseField } from "../account/phrase-field.tsx";
import { usePasskeys } from "../account/use-passkeys.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { DEVICE_NAME } from "../this-browser.ts";
import { DialogButton } from "../ui/dialog.tsx";
import { Icon } from "../ui/icon.tsx";
import { Progress } from "./progress.tsx";

export function SignIn({ isOffered }: { isOffered: boolean }) {
  const canUsePasskeys = usePasskeys();
  const { recover, progress } = useRecovery();
  // The account arrives before its teams do.
  if (!isOffered && !progress) return null;
  return (
    <div className="stack tight">
      <p className="divider">Already have an account?</p>
      {canUsePasskeys && (
        <ActionForm
          button="Sign in with a passkey"
          icon="key"
          look="secondary"
          action={async (values) => recover({ ...values, phrase: await account.phraseFromPasskey() })}
        >
          <Progress progress={progress} />
        </ActionForm>
      )}
      <DialogButton
        title="Sign in"
        face={
          <>
            <Icon name="words" /> Sign in with words
          </>
        }
      >
        <p>Enter your recovery phrase. Or open your account on another device, and choose “Add a device”.</p>
        <ActionForm button="Sign in" closes action={recover}>
          <PhraseField offersPasskey={false} />
          <Progress progress={progress} />
        </ActionForm>
        <p>
          Without any device, passkey or words, you need new invites. You then join as a new person, without
          your private data and your rights as an author.
        </p>
      </DialogButton>
    </div>
  );
}

/** Teams that do not come back show as problems of the account. */
export function useRecovery() {
  const [progress, onProgress] = useState<JoinProgress>();
  function recover(values: Values) {
    onProgress({ stage: "connecting", writeCount: 0 });
    return app
      .recover({ ...choicesIn(values), phrase: values.phrase, name: DEVICE_NAME, onProgress })
      .finally(() => onProgress(undefined));
  }
  return { recover, progress };
}
