import { ActionForm } from "../action-form.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";

export function SignOut() {
  const { account, texts } = useDialogScreens();
  return (
    <>
      <p>{texts.signOutHint}</p>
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
