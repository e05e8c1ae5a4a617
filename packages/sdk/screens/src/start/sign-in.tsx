import type { JoinProgress } from "@lattice/app";
import { lazy, useState } from "react";
import { usePasskeys } from "../account/use-passkeys.ts";
import { ActionForm, moveChoicesIn, type Values } from "../action-form.tsx";
import { useScreens } from "../screens-context.ts";
import { deviceName } from "../this-browser.ts";
import { DialogButton } from "../ui/dialog.tsx";
import { Icon } from "../ui/icon.tsx";
import { Progress } from "./progress.tsx";

const SignInWithWords = lazy(async () => ({
  default: (await import("./sign-in-with-words.tsx")).SignInWithWords,
}));

/** `isAlone`: the screen has no other way in. */
export function SignIn({ isOffered, isAlone }: { isOffered: boolean; isAlone: boolean }) {
  const { account, texts } = useScreens();
  const canUsePasskeys = usePasskeys();
  const { recover, progress } = useRecovery();
  // The account arrives before its teams do.
  if (!isOffered && !progress) return null;
  return (
    <div className="lattice-stack lattice-tight">
      {!isAlone && <p className="lattice-divider">{texts.haveAccount}</p>}
      {canUsePasskeys && (
        <ActionForm
          button={texts.signInWithPasskey}
          icon="key"
          look={isAlone ? "primary" : "secondary"}
          action={async (values) => recover({ ...values, phrase: await account.phraseFromPasskey() })}
        >
          <Progress progress={progress} />
        </ActionForm>
      )}
      <DialogButton
        title={texts.signIn}
        face={
          <>
            <Icon name="words" /> {texts.signInWithWords}
          </>
        }
      >
        <SignInWithWords recover={recover} progress={progress} />
      </DialogButton>
    </div>
  );
}

/** Teams that do not come back show as problems of the account. */
export function useRecovery() {
  const { app, texts } = useScreens();
  const [progress, onProgress] = useState<JoinProgress>();
  function recover(values: Values) {
    onProgress({ stage: "connecting", writeCount: 0 });
    return app
      .recover({ ...moveChoicesIn(values), phrase: values.phrase!, name: deviceName(texts), onProgress })
      .finally(() => onProgress(undefined));
  }
  return { recover, progress };
}
