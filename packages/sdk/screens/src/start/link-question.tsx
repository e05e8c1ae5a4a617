import { takeAccountLink } from "@lattice/app";
import { useState } from "react";
import { ActionForm, moveChoicesIn, type Values } from "../action-form.tsx";
import { deviceName } from "../this-browser.ts";
import { Dialog } from "../ui/dialog.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";
import { Retrying } from "./progress.tsx";

export function LinkQuestion({ link, onEnd }: { link: string; onEnd: () => void }) {
  const { app, texts } = useDialogScreens();
  const [attempts] = useState(() => new AbortController());
  const [isRetrying, setRetrying] = useState(false);

  async function join(values: Values) {
    const { signal } = attempts;
    const options = {
      ...moveChoicesIn(values),
      name: deviceName(texts),
      signal,
      onRetry: () => setRetrying(true),
    };
    try {
      return (await app.joinAccount(link, options)).problems;
    } catch (error) {
      setRetrying(false);
      if (signal.aborted) return [];
      throw error;
    }
  }

  function close() {
    attempts.abort();
    takeAccountLink();
    onEnd();
  }

  return (
    <Dialog title={texts.linkQuestion} onClose={close}>
      <p>{texts.linkWarning}</p>
      <ActionForm button={texts.addThisDevice} closes action={join}>
        {isRetrying && <Retrying />}
      </ActionForm>
    </Dialog>
  );
}
