import { takeAccountLink } from "@lattice/app";
import { useEffect, useState } from "react";
import { app } from "../app.ts";
import { DEVICE_NAME } from "../device-name.ts";
import { ActionForm } from "./action-form.tsx";

const firstLink = takeAccountLink();

/** Anybody can send a link, and its maker gets all future teams of this browser. So the user must agree. */
export function LinkRequest() {
  const [link, setLink] = useState(firstLink);
  useEffect(() => {
    const take = () => {
      const next = takeAccountLink();
      if (next) setLink(next);
    };
    addEventListener("hashchange", take);
    return () => removeEventListener("hashchange", take);
  }, []);
  if (link === undefined) return null;
  const join = () => app.joinAccount(link, { name: DEVICE_NAME }).then(() => setLink(undefined));
  return (
    <section aria-label="Add this device">
      <p>Have you just chosen “Add a device” yourself? If somebody else has sent you this link, cancel.</p>
      <ActionForm button="Add this device" action={join}>
        <button type="button" className="plain" onClick={() => setLink(undefined)}>
          Cancel
        </button>
      </ActionForm>
    </section>
  );
}
