import { LatticeError, type PushReason } from "@lattice/app";
import { useSnapshot, useTeam } from "@lattice/react";
import { ActionForm } from "../action-form.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";

const TEXT_OF_REASON = {
  unsupported: "pushUnsupported",
  "needs-install": "pushNeedsInstall",
  "no-worker": "pushNoWorker",
  denied: "pushDenied",
  "no-keeper": "pushNoKeeper",
  "keeper-off": "pushKeeperOff",
  "service-not-allowed": "pushServiceNotAllowed",
} as const satisfies Record<PushReason, string>;

/** Turns push on or off for the open team on this device, or says why that is not possible. */
export function PushSettings() {
  const { app, texts } = useDialogScreens();
  const { name, push } = useTeam(app);
  const { value, isReady, error } = useSnapshot(push.status);
  const { state, reason = "unsupported", isEnabled, droppedCount } = value;
  if (error) throw error;
  if (!isReady) return <progress aria-label={texts.loading} />;
  const words = {
    off: texts.pushIsOff(name),
    on: texts.pushIsOn(name),
    pending: texts.pushIsPending,
    unavailable: texts[TEXT_OF_REASON[reason]],
  };
  return (
    <>
      <p role="status">{words[state]}</p>
      <p>{state === "unavailable" ? texts.pushOnlyWhileOpen : texts.pushPrivacy}</p>
      {droppedCount > 0 && <p>{texts.pushDropped(droppedCount)}</p>}
      {state === "off" && <TurnOn />}
      {(state === "on" || state === "pending" || isEnabled) && (
        <ActionForm button={texts.turnOff} look="secondary" action={push.disable} />
      )}
    </>
  );
}

/** Only this button brings up the browser's own question. */
export function TurnOn({ onDone }: { onDone?: () => void }) {
  const { app, texts } = useDialogScreens();
  const { push } = useTeam(app);

  async function turnOn() {
    try {
      await push.enable({ fallback: texts.pushFallback });
    } catch (error) {
      throw inOwnWords(error);
    }
    onDone?.();
  }

  /** A refusal has only a general code, for which a translation has no text. */
  function inOwnWords(error: unknown): unknown {
    if (!(error instanceof LatticeError)) return error;
    const { reason } = push.status.getSnapshot().value;
    if (reason !== undefined) return new LatticeError(error.code, texts[TEXT_OF_REASON[reason]]);
    return error.code === "permission-denied" ? new LatticeError(error.code, texts.pushNotAllowed) : error;
  }

  return <ActionForm button={texts.turnOn} icon="bell" action={turnOn} />;
}
