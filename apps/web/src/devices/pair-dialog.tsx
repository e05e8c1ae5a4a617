/** Shows a pairing code, and waits until a device has used it. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { QrCode } from "../peers/qr-code.tsx";
import { Fingerprint } from "./fingerprint.tsx";
import { useDevices } from "./use-devices.ts";

export interface Offer {
  readonly reply: daemon.PairDeviceReply;
  /** The ids of the devices that were paired before. */
  readonly known: readonly string[];
}

export interface PairDialogProps {
  readonly offer: Offer;
  readonly renewal: { readonly mutate: () => void; readonly isPending: boolean; readonly error: unknown };
  readonly onClose: () => void;
}

export function PairDialog({ offer: { reply, known }, renewal, onClose }: PairDialogProps): ReactNode {
  const { data: list, error } = useDevices();
  const paired = list?.devices.find(({ id }) => !known.includes(id));
  const isWaiting = list?.codeExpiresMs === reply.expiresMs;
  return (
    <Dialog title="Pair a device" onClose={onClose} wide={paired === undefined && isWaiting}>
      {paired !== undefined ? (
        <Notice kind="success">
          <UserText text={paired.name} /> is paired. If that is not your device, remove it now.
        </Notice>
      ) : isWaiting ? (
        <Steps reply={reply} />
      ) : (
        <Notice
          kind="warning"
          actions={
            <Button isBusy={renewal.isPending} onClick={() => renewal.mutate()}>
              New code
            </Button>
          }
        >
          The code is no longer valid. It has expired, was replaced, or somebody entered too many wrong codes.
        </Notice>
      )}
      <Problem error={renewal.error ?? error} />
      <div className="form-end">
        <Button variant={paired && "primary"} onClick={onClose}>
          Done
        </Button>
      </div>
    </Dialog>
  );
}

function Steps({ reply }: { readonly reply: daemon.PairDeviceReply }): ReactNode {
  const [address, ...others] = reply.addresses;
  const until = new Date(Number(reply.expiresMs)).toLocaleTimeString([], { timeStyle: "short" });
  return (
    <div className="pairing">
      <QrCode text={reply.link} label="QR code with the address and the code" />
      <ol>
        <li>
          On the other device, scan the QR code or open <code>{address}</code>
          {others.length > 0 && <p className="muted">If it does not load, try {others.join(" or ")}</p>}
        </li>
        <li>
          If its browser warns you, view the certificate. Continue only if it has this SHA-256 fingerprint:
          <Fingerprint text={reply.fingerprint} />
        </li>
        <li>
          Enter this code:
          <strong className="pairing-code">{`${reply.code.slice(0, 4)} ${reply.code.slice(4)}`}</strong>
          <p className="muted">It works once, until {until}. Waiting for the device…</p>
        </li>
      </ol>
    </div>
  );
}
