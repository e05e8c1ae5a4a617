import { useSnapshot } from "@lattice/react";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { useIsMoving } from "../running-actions.ts";
import { Avatar } from "../ui/avatar.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { download } from "../ui/download.ts";
import { TextField } from "../ui/fields.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";
import { Devices } from "./devices.tsx";
import { Recovery, Repairs } from "./recovery.tsx";
import { SaveAccount } from "./save-account.tsx";
import { SignOut } from "./sign-out.tsx";

export function Account() {
  const { account, texts } = useDialogScreens();
  const { state, name, isPhraseSaved } = useSnapshot(account.status).value;
  const isActive = state === "active";
  const isMoving = useIsMoving();
  const downloadData = async ({ force }: Values) =>
    download(texts.dataFileName, await account.export({ force: force === "on" }));
  return (
    <>
      {isMoving && (
        <p role="status" className="lattice-hides-rest">
          {texts.movingWarning} <progress aria-label={texts.moving} />
        </p>
      )}
      {isActive && (
        <section>
          <DialogRow
            icon={<Avatar name={name} />}
            label={name || texts.noName}
            detail={texts.changeName}
            title={texts.changeName}
          >
            <ActionForm button={texts.saveName} closes action={(values) => account.rename(values.name!)}>
              <TextField name="name" label={texts.yourName} defaultValue={name} autoComplete="name" />
            </ActionForm>
          </DialogRow>
        </section>
      )}
      <SaveAccount />
      <Repairs />
      {isActive && <Recovery />}
      {isPhraseSaved && <Devices />}
      <section>
        <DialogRow icon="download" label={texts.downloadData}>
          <p>{texts.downloadDataHint}</p>
          <ActionForm button={texts.download} closes canForce action={downloadData} />
        </DialogRow>
        <DialogRow icon="leave" label={texts.signOut} title={texts.signOutQuestion}>
          <SignOut />
        </DialogRow>
        {isActive && (
          <DialogRow icon="trash" label={texts.deleteAccount} title={texts.deleteAccountQuestion} isDanger>
            <p>{texts.deleteAccountHint}</p>
            <p>
              <b>{texts.entriesStay}</b> {texts.entriesStayHint}
            </p>
            <ActionForm
              button={texts.deleteAccount}
              look="danger"
              closes
              canForce
              action={(values) => account.delete(choicesIn(values))}
            />
          </DialogRow>
        )}
      </section>
    </>
  );
}
