import { peekAccountLink, takeAccountLink } from "@lattice/app";
import { useEffect, useState } from "react";
import { app } from "../../app.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { DEVICE_NAME } from "../this-browser.ts";
import { Dialog } from "../ui/dialog.tsx";
import { Retrying } from "./progress.tsx";

/** Anybody can send a link, and its maker gets all future teams of this browser. So the user must agree. */
export function LinkRequest() {
  const [link, setLink] = useState(peekAccountLink);
  useEffect(() => {
    const look = () => setLink(peekAccountLink());
    addEventListener("hashchange", look);
    return () => removeEventListener("hashchange", look);
  }, []);
  return link && <Question key={link} link={link} onEnd={() => setLink(undefined)} />;
}

function Question({ link, onEnd }: { link: string; onEnd: () => void }) {
  const [attempts] = useState(() => new AbortController());
  const [isRetrying, setRetrying] = useState(false);

  async function join(values: Values) {
    const { signal } = attempts;
    const options = { ...choicesIn(values), name: DEVICE_NAME, signal, onRetry: () => setRetrying(true) };
    try {
      return (await app.joinAccount(link, options)).problems;
    } catch (error) {
      setRetrying(false);
      if (signal.aborted) return [];
      throw error;
    }
  }

  function close() {
    attempts.abort();
    takeAccountLink();
    onEnd();
  }

  return (
    <Dialog title="Add this device to your account?" onClose={close}>
      <p>Have you just chosen “Add a device” yourself? If somebody else has sent you this link, cancel.</p>
      <ActionForm button="Add this device" closes action={join}>
        {isRetrying && <Retrying />}
      </ActionForm>
    </Dialog>
  );
}
