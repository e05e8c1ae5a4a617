import { ActionForm, choicesIn } from "../action-form.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";

/** Gives up a team that this device is out of, or lacks. */
export function DeleteCopy({ id }: { id: string }) {
  const { account, texts } = useDialogScreens();
  return (
    <>
      <p>{texts.noLongerInHint}</p>
      <ActionForm
        button={texts.leaveAndDelete}
        look="danger"
        closes
        canForce
        action={(values) => account.leave(id, choicesIn(values))}
      />
    </>
  );
}
