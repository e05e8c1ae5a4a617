/** Offers a recovery phrase until the person has seen one, or declines in this browser. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { isOtherDevice } from "../connection/other-device.ts";
import { Button } from "../parts/button.tsx";
import { Notice } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";

const DECLINED = "lattice.declined-offer";

export function PhraseOffer({ status }: { readonly status: daemon.NodeStatus }): ReactNode {
  const openDialog = useOpenDialog();
  // Another node may use this address later.
  const node = toHex(status.publicKey);
  const [declinedFor, setDeclinedFor] = useState(readDeclined);
  const knowsPhrase = status.person?.hasPhrase === true && status.person.phraseUnseen !== true;
  if (declinedFor === node || knowsPhrase || isOtherDevice()) return null;
  const decline = (): void => {
    setDeclinedFor(node);
    toast({ text: "You can set up a recovery phrase later, under You at the end of this page." });
    try {
      localStorage.setItem(DECLINED, node);
    } catch {
      // Without storage, the offer returns with the next visit.
    }
  };
  const actions = (
    <>
      <Button onClick={() => openDialog({ kind: "phrase" })}>Set up a phrase</Button>
      <Button variant="quiet" onClick={decline}>
        Not now
      </Button>
    </>
  );
  return (
    <Notice kind="note" actions={actions}>
      A <strong>recovery phrase</strong> lets you return if you lose your devices.
    </Notice>
  );
}

function readDeclined(): string | null {
  try {
    return localStorage.getItem(DECLINED);
  } catch {
    // The browser may block storage. Then the offer shows.
    return null;
  }
}
