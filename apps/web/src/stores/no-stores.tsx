/** The ways to get a first store. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { isOtherDevice } from "../connection/other-device.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Problem } from "../parts/notice.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import "./stores.css";

/** `before` runs ahead of each way, and calls `begin` if it may go on. */
export function NoStores({
  before = (begin) => begin(),
}: {
  readonly before?: (begin: () => void) => void;
}): ReactNode {
  const openDialog = useOpenDialog();
  const example = useMutation({
    mutationFn: async () => (await import("../home/create-example.ts")).createExample(),
    onSuccess: async (id) => {
      await reloadStores();
      navigate(storePath(id));
    },
  });
  return (
    <>
      <div className="beginnings">
        <div className="card">
          <h3>Start with your own data</h3>
          <p className="muted">A team is encrypted. Every member has a copy, which also works offline.</p>
          <Button variant="primary" icon="plus" onClick={() => before(() => openDialog({ kind: "team" }))}>
            Create a team
          </Button>
        </div>
        <div className="card">
          <h3>Got an invite?</h3>
          <p className="muted">
            Paste it, or the link from your other device, and this device gets its own copy of the team.
          </p>
          <Button icon="join" onClick={() => before(() => openDialog({ kind: "join" }))}>
            Join with an invite
          </Button>
        </div>
        <div className="card">
          <h3>Just looking?</h3>
          <p className="muted">Try a small store with notes, JSON and a picture. It stays on this device.</p>
          <Button icon="folder" isBusy={example.isPending} onClick={() => before(() => example.mutate())}>
            Look at an example
          </Button>
        </div>
      </div>
      <div className="plain-list">
        <p className="muted">
          Only for this device, or with the whole history?{" "}
          <button
            type="button"
            className="link-button"
            onClick={() => before(() => openDialog({ kind: "create" }))}
          >
            Create a store
          </button>
        </p>
        <p className="muted">
          Lost a disk?{" "}
          <button type="button" className="link-button" onClick={() => openDialog({ kind: "restore" })}>
            Restore a backup
          </button>
        </p>
        <p className="muted" hidden={isOtherDevice()}>
          Lost all your devices?{" "}
          <button
            type="button"
            className="link-button"
            onClick={() => before(() => openDialog({ kind: "join", isRecovery: true }))}
          >
            Recover with your phrase
          </button>
        </p>
      </div>
      <Problem what="Could not create the example" error={example.error} />
    </>
  );
}
