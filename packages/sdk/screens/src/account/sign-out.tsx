import { useSnapshot } from "@lattice/react";
import { ActionForm } from "../action-form.tsx";
import { signOutHintOf } from "../ends/end-titles.ts";
import { useDialogScreens } from "../use-dialog-screens.ts";

export function SignOut() {
  const { account, texts } = useDialogScreens();
  const status = useSnapshot(account.status).value;
  return (
    <>
      <p>{texts[signOutHintOf(status)]}</p>
      <ActionForm
        button={texts.signOut}
        look="danger"
        closes
        canForce
        action={(values) =>
          account.signOut({ phrase: values.phrase || undefined, force: values.force === "on" })
        }
      />
    </>
  );
}
