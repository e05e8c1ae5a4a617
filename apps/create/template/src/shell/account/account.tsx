import { useSnapshot } from "@lattice/react";
import { account } from "../../app.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { useIsMoving } from "../running-actions.ts";
import { Avatar } from "../ui/avatar.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { download } from "../ui/download.ts";
import { TextField } from "../ui/fields.tsx";
import { Devices } from "./devices.tsx";
import { Recovery, Repairs } from "./recovery.tsx";
import { SaveAccount } from "./save-account.tsx";

export function Account() {
  const { state, name, isPhraseSaved } = useSnapshot(account.status).value;
  const isActive = state === "active";
  const isMoving = useIsMoving();
  return (
    <>
      {isMoving && (
        <p role="status" className="hides-rest">
          Moving your teams. Keep this page open. <progress aria-label="Moving your teams" />
        </p>
      )}
      {isActive && (
        <section>
          <DialogRow
            icon={<Avatar name={name} />}
            label={name || "No name yet"}
            detail="Change your name"
            title="Change your name"
          >
            <ActionForm button="Save name" closes action={(values) => account.rename(values.name)}>
              <TextField name="name" label="Your name" defaultValue={name} autoComplete="name" />
            </ActionForm>
          </DialogRow>
        </section>
      )}
      <SaveAccount />
      <Repairs />
      {isActive && <Recovery />}
      {isPhraseSaved && <Devices />}
      <section>
        <DialogRow icon="download" label="Download my data">
          <p>You get a ZIP file with the entries and attachments of all your teams.</p>
          <ActionForm button="Download" closes canForce action={downloadData} />
        </DialogRow>
        <DialogRow icon="leave" label="Sign out" title="Sign out?">
          <p>
            This deletes your data from this browser. To return, you need your passkey, your words or another
            device.
          </p>
          <ActionForm
            button="Sign out"
            look="danger"
            closes
            canForce
            action={(values) => account.signOut(choicesIn(values))}
          />
        </DialogRow>
        {isActive && (
          <DialogRow icon="trash" label="Delete my account" title="Delete your account?" isDanger>
            <p>
              You leave all teams on all your devices. Teams without other members are deleted. You cannot
              undo this.
            </p>
            <p>
              <b>Your name and your entries stay in the other teams.</b> Change or delete them first, if you
              want them gone.
            </p>
            <ActionForm
              button="Delete my account"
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

async function downloadData({ force }: Values): Promise<void> {
  download("my-data.zip", await account.export({ force: force === "on" }));
}
