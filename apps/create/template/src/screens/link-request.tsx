import { takeAccountLink } from "@lattice/app";
import { useEffect, useState } from "react";
import { app } from "../app.ts";
import { DEVICE_NAME } from "../device-name.ts";
import { ActionForm, choicesIn } from "./action-form.tsx";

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
  const join = async (values: Record<string, string>) => {
    const { problems } = await app.joinAccount(link, { ...choicesIn(values), name: DEVICE_NAME });
    setLink(undefined);
    return problems;
  };
  return (
    <section aria-label="Add this device">
      <p>Have you just chosen “Add a device” yourself? If somebody else has sent you this link, cancel.</p>
      <ActionForm key={link} button="Add this device" action={join}>
        <button type="button" className="plain" onClick={() => setLink(undefined)}>
          Cancel
        </button>
      </ActionForm>
    </section>
  );
}
