/** Shows a link that adds a device to the account, and waits for that device. */
import { useEffect, useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { isCancelled } from "../connection/call-problem.ts";
import { lattice } from "../connection/lattice.ts";
import { useNodeStatus } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Warnings } from "../peers/cut-preview.tsx";
import { QrCode } from "../peers/qr-code.tsx";
import { NameFirst } from "../people/add-device-dialog.tsx";
import { shownText } from "../text/shown-text.ts";
import "../peers/members.css";

export function LinkDeviceDialog({ onClose }: { readonly onClose: () => void }): ReactNode {
  // A person without a name has that of its first device, which would give "laptop (phone)".
  const hasName = Boolean(useNodeStatus().data?.person?.name);
  return (
    <Dialog title="Link a device" onClose={onClose}>
      {hasName ? <DeviceLink onClose={onClose} /> : <NameFirst onClose={onClose} />}
    </Dialog>
  );
}

function DeviceLink({ onClose }: { readonly onClose: () => void }): ReactNode {
  const [link, setLink] = useState<daemon.InviteReply>();
  const [linked, setLinked] = useState<daemon.LinkedDevice>();
  const [error, setError] = useState<unknown>();
  useEffect(() => {
    const calling = new AbortController();
    const { signal } = calling;
    const run = async (): Promise<void> => {
      const made = await lattice.node.linkDevice({}, { signal });
      setLink(made);
      setLinked(await lattice.node.awaitLink({ link: made.token }, { signal }));
    };
    run().catch((failure: unknown) => isCancelled(failure) || setError(failure));
    return () => calling.abort();
  }, []);
  return (
    <>
      {linked !== undefined ? (
        <Notice kind={linked.done ? "success" : "warning"}>
          {shownText(linked.name)}{" "}
          {linked.done
            ? "has all your teams."
            : "is in your account, but not yet in all teams. Keep this device online."}
        </Notice>
      ) : link === undefined || error !== undefined ? null : (
        <>
          <p>
            On your other device, choose Join with an invite within ten minutes. It then acts as you, so give
            this to nobody else.
          </p>
          <Warnings reply={link} />
          <QrCode text={link.token} label="The link as a QR code" />
          <textarea className="mono" rows={3} readOnly aria-label="Link" value={link.token} />
          <CopyButton text={link.token} what="the link" withText />
        </>
      )}
      <Problem what="Could not link a device" error={error} />
      <div className="form-end">
        <Button onClick={onClose}>Close</Button>
      </div>
    </>
  );
}
