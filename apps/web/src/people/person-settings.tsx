/** The name and the recovery phrase of the person that this device belongs to. They apply to all stores. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { AccountSettings } from "../account/account-settings.tsx";
import { isOtherDevice } from "../connection/other-device.ts";
import { useAccount, useNodeStatus } from "../data/queries.ts";
import { RenameForm } from "../inputs/rename-form.tsx";
import { useEdit } from "../inputs/use-edit.tsx";
import { Button } from "../parts/button.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Setting, SettingGroup } from "../settings/setting.tsx";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import { shownText } from "../text/shown-text.ts";
import { renamePerson } from "./rename-person.ts";
import "../settings/settings.css";

export function PersonSettings(): ReactNode {
  const { data: status } = useNodeStatus();
  const { data: account } = useAccount();
  if (status === undefined || account === undefined) return null;
  return (
    <SettingGroup title="You">
      <PersonName name={status.person?.name ?? ""} />
      {account.state === "none" ? <Phrase person={status.person} /> : <AccountSettings account={account} />}
    </SettingGroup>
  );
}

function PersonName({ name }: { readonly name: string }): ReactNode {
  const edit = useEdit<string>({ key: "name.person", what: "your name", saved: name });
  const isEditing = edit.draft !== undefined;
  return (
    <Setting
      name="Your name"
      help={
        name === "" ? "Not set on this device. It names all your devices together." : <UserText text={name} />
      }
      actions={
        isEditing ? null : (
          <Button icon="edit" onClick={() => edit.set(name)}>
            Change name
          </Button>
        )
      }
    >
      {isEditing ? (
        <RenameForm what="yourself" label="Your name" edit={edit} onRename={renamePerson} />
      ) : null}
    </Setting>
  );
}

function Phrase({ person }: { readonly person: daemon.Person | undefined }): ReactNode {
  const openDialog = useOpenDialog();
  const { hasPhrase = false, uncovered = [] } = person ?? {};
  const help = [
    hasPhrase
      ? "Set up. It protects the stores that you create or join. A recovery also needs a link to each, until you save your account."
      : "Not set up on this device. With a phrase, you can return after you have lost all devices.",
    uncovered.length > 0 && `It does not protect these stores: ${shownText(uncovered.join(", "))}.`,
    isOtherDevice() && "To change this, open the page on the machine that runs the node.",
  ];
  return (
    <Setting
      name="Recovery phrase"
      help={help.filter(Boolean).join(" ")}
      actions={
        isOtherDevice() ? null : (
          <>
            {hasPhrase ? (
              <Button onClick={() => openDialog({ kind: "phrase", isKnown: true })}>Save my account</Button>
            ) : null}
            <Button onClick={() => openDialog({ kind: "phrase" })}>
              {hasPhrase ? "Use another" : "Set up"}
            </Button>
          </>
        )
      }
    />
  );
}
