/** The ways to fill a store that has no keys. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { Button, type ButtonProps } from "../parts/button.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";

interface EmptyStoreProps {
  readonly store: daemon.Store;
  readonly hasDeletedKeys: boolean;
  readonly onWrite: () => void;
  readonly onUpload: () => void;
  readonly onImport: () => void;
}

export function EmptyStore({
  store,
  hasDeletedKeys,
  onWrite,
  onUpload,
  onImport,
}: EmptyStoreProps): ReactNode {
  const noun = useOpenNoun();
  const id = toHex(store.id);
  const { mayWrite, mayArrange } = useStoreAccess(id);
  const openDialog = useOpenDialog();
  return (
    <>
      {mayWrite ? (
        <div className="keys-offers">
          <Offer
            text="A key has a name and a value, such as a note or JSON."
            variant="primary"
            icon="plus"
            onClick={onWrite}
          >
            Write a key
          </Offer>
          <Offer
            text="Drop files or folders here, or choose files on this device."
            icon="upload"
            onClick={onUpload}
          >
            Upload files
          </Offer>
          <Offer text="Bring in keys from a backup or an export." icon="download" onClick={onImport}>
            Import
          </Offer>
          {mayArrange && !IS_INSPECTOR ? (
            <Offer
              text={`Share this ${noun} with another person or device.`}
              icon="join"
              onClick={() => openDialog({ kind: "invite", store: id })}
            >
              Invite somebody
            </Offer>
          ) : null}
        </div>
      ) : (
        <p className="muted">Keys appear here when a member writes them.</p>
      )}
      {hasDeletedKeys ? (
        <p>
          <Link to={storePath(id, "data", undefined, { filter: "deleted" })}>Show deleted keys</Link>
        </p>
      ) : null}
    </>
  );
}

function Offer({ text, ...button }: ButtonProps & { readonly text: string }): ReactNode {
  return (
    <div className="card">
      <p className="muted">{text}</p>
      <Button {...button} />
    </div>
  );
}
