import { useSnapshot } from "@lattice/react";
import { lazy, useState } from "react";
import { account } from "../../app.ts";
import { ActionForm, type Values } from "../action-form.tsx";
import { useIsMoving } from "../running-actions.ts";
import { IS_SAFARI_TAB } from "../this-browser.ts";
import { DialogButton } from "../ui/dialog.tsx";
import { Icon } from "../ui/icon.tsx";
import { toast } from "../ui/toast.ts";
import { usePasskeys } from "./use-passkeys.ts";

const SaveWords = lazy(async () => ({ default: (await import("./words.tsx")).SaveWords }));

/** Returns on each visit until the account is saved, because nobody can reset a lost one. */
export function SavePrompt() {
  const [isDismissed, setDismissed] = useState(false);
  if (!useIsUnsaved() || isDismissed) return null;
  return (
    <aside className="prompt" aria-label="Save your account">
      <SaveAccount />
      <button className="quiet square" aria-label="Later" onClick={() => setDismissed(true)}>
        <Icon name="close" />
      </button>
    </aside>
  );
}

export function SaveAccount() {
  const canUsePasskeys = usePasskeys();
  if (!useIsUnsaved()) return null;
  return (
    <div className="card">
      <h2>
        <Icon name="shield" /> Save your account
      </h2>
      <p>
        {IS_SAFARI_TAB
          ? "Safari deletes it after seven days without a visit."
          : "It exists only in this browser."}{" "}
        Save it to sign in on any device.
      </p>
      <div className="buttons">
        {canUsePasskeys && <ActionForm button="Save with a passkey" icon="key" action={addPasskey} />}
        <DialogButton
          title="Your recovery phrase"
          face="Use words"
          className={canUsePasskeys ? "" : "primary"}
        >
          <SaveWords />
        </DialogButton>
      </div>
    </div>
  );
}

export async function addPasskey({ phrase }: Values) {
  const warnings = await account.addPasskey({ phrase });
  if (warnings.length === 0) toast("Your passkey now signs you in.");
  return warnings;
}

function useIsUnsaved(): boolean {
  const { state, isPhraseSaved } = useSnapshot(account.status).value;
  // The server has the new account only at the end of a move.
  const isMoving = useIsMoving();
  return state === "active" && !isPhraseSaved && !isMoving;
}
