/** The devices of this person's account. Each has its own copy of all teams. */
import type { ReactNode } from "react";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { isOtherDevice } from "../connection/other-device.ts";
import { useAccount } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";

export function OwnDevices(): ReactNode {
  const { data: account, error, refetch } = useAccount();
  const openDialog = useOpenDialog();
  if (account === undefined)
    return error === null ? (
      <Loading what="your devices" />
    ) : (
      <Problem error={error} onRetry={() => void refetch()} />
    );
  if (account.state !== "active")
    return (
      <p className="muted">
        This device is in no account. Each store lists your devices under <em>Members</em>, where{" "}
        <em>Add a device</em> gives another one its own copy.
      </p>
    );
  const { devices, phraseSaved } = account;
  return (
    <section className="stack" aria-labelledby="own-devices">
      <div className="section-head">
        <h2 id="own-devices">Your devices</h2>
        {isOtherDevice() ? null : (
          <Button onClick={() => openDialog({ kind: phraseSaved ? "link" : "phrase" })}>
            {phraseSaved ? "Link a device" : "Save your phrase to link one"}
          </Button>
        )}
      </div>
      <ul className="rows">
        {devices.map(({ peer, name, self, hasEverything }) => (
          <li className="row" key={toHex(peer)}>
            <strong className="row-main">
              <UserText text={name || shortHex(peer)} clip />
            </strong>
            <span className="row-meta">
              <code>{shortHex(peer)}</code> ·{" "}
              {self ? "Serves this page" : hasEverything ? "Has everything" : "May lack writes or files"}
            </span>
          </li>
        ))}
      </ul>
      <p className="muted">
        To remove one from all teams, run <code>lattice account remove-device DEVICE</code> with its name or
        key.
      </p>
    </section>
  );
}
