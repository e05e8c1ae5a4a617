import type { AccountDevice } from "@lattice/app";
import { useSnapshot } from "@lattice/react";
import { useState } from "react";
import { account } from "../app.ts";
import { ActionForm } from "./action-form.tsx";
import { ShareLink } from "./share-link.tsx";

export function Devices() {
  const { devices, problems } = useSnapshot(account.status).value;
  const [link, setLink] = useState<string>();
  const [outcome, setOutcome] = useState("");
  // The account has lost these, but a team has not.
  const unfinished = new Map(
    problems.flatMap(({ code, data }) => (code === "device-still-in-team" ? [[data.key, data.device]] : [])),
  );

  async function add() {
    const made = await account.link();
    setLink(made);
    setOutcome("");
    const { name, isDone } = await account.linked(made).finally(() => setLink(undefined));
    setOutcome(
      isDone
        ? `Done: ${name} has all your teams.`
        : `${name} is added. Keep this page open until it has all your teams.`,
    );
  }

  return (
    <>
      <ul aria-label="Your devices">
        {devices.map((device) => (
          <li key={device.key}>
            <span>{device.name}</span>
            {device.isThisDevice ? (
              <small>this one</small>
            ) : (
              <RemoveDevice device={device} others={devices} />
            )}
          </li>
        ))}
      </ul>
      {[...unfinished].map(([key, name]) => (
        <ActionForm
          key={key}
          button={`Remove ${name} again`}
          action={({ phrase }) => account.removeDevice(key, { phrase, force: true })}
        />
      ))}
      <ActionForm button="Add a device" action={add} />
      {link && (
        <ShareLink
          link={link}
          label="Device link"
          hint="Open it on your other device within ten minutes, and show it to nobody else."
        />
      )}
      {outcome && <p role="status">{outcome}</p>}
    </>
  );
}

/** The user has the other devices in view, so those stay. But a stolen one takes along all that it has added. */
function RemoveDevice({ device, others }: { device: AccountDevice; others: readonly AccountDevice[] }) {
  const keep = others.filter(({ key }) => key !== device.key);
  const remove = ({ since, keepAdmitted, phrase }: Record<string, string>, dryRun = false) =>
    account.removeDevice(device, {
      ...(since ? { since: new Date(since) } : { keep }),
      keepAdmitted: keepAdmitted === "on",
      phrase,
      force: true,
      dryRun,
    });
  return (
    <details>
      <summary>Remove</summary>
      <ActionForm button="Remove device" action={remove} dryRun={(values) => remove(values, true)}>
        <label>
          If it was stolen, remove the devices that it has added too, and undo its changes since{" "}
          <input type="datetime-local" name="since" />
        </label>
        <label>
          <input type="checkbox" name="keepAdmitted" /> Keep the people whom it has invited since then
        </label>
      </ActionForm>
    </details>
  );
}
