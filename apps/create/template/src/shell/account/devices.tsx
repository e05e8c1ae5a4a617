import { problemOf, type AccountDevice } from "@lattice/app";
import { useSnapshot } from "@lattice/react";
import { useState } from "react";
import { account } from "../../app.ts";
import { wordsFor } from "../../problems.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { Checkbox, TextField } from "../ui/fields.tsx";
import { formatTime } from "../ui/format-time.ts";
import { Row, type RowProps } from "../ui/row.tsx";
import { ShareLink } from "../ui/share-link.tsx";

export function Devices() {
  const { devices, problems } = useSnapshot(account.status).value;
  // The account has lost these, but a team has not.
  const unfinished = new Map(
    problems.flatMap(({ code, data, advice }) => {
      if (code === "device-still-in-team") return [[data.key, data.device]];
      const key = advice.find(({ kind }) => kind === "give-earlier-phrase")?.subject;
      return code === "outranked" && key ? [[key, data.member]] : [];
    }),
  );
  return (
    <section>
      <h3>Devices</h3>
      <ul aria-label="Your devices">
        {devices.map((device) => (
          <li key={device.key}>
            {device.isThisDevice ? (
              <div className="row">
                <Row {...describe(device)} />
              </div>
            ) : (
              <OtherDevice device={device} all={devices} />
            )}
          </li>
        ))}
      </ul>
      {[...unfinished].map(([key, name]) => (
        <ActionForm
          key={key}
          button={`Remove ${name} again`}
          look="danger"
          action={(values) => account.removeDevice(key, { ...choicesIn(values), force: true })}
        />
      ))}
      <DialogRow icon="plus" label="Add a device">
        <AddDevice />
      </DialogRow>
    </section>
  );
}

function describe({ name, isThisDevice, addedMs }: AccountDevice): RowProps {
  const facts = [isThisDevice && "This device", addedMs && `Added ${formatTime(addedMs)}`];
  return {
    icon: /iPhone|Android/.test(name) ? "phone" : "computer",
    label: name,
    detail: facts.filter(Boolean).join(" · "),
  };
}

/** The user has seen the other devices, so those stay. But a stolen one takes along all that it has added. */
function OtherDevice({ device, all }: { device: AccountDevice; all: readonly AccountDevice[] }) {
  const keep = all.filter(({ key }) => key !== device.key);
  const remove = ({ since, keepAdmitted, ...values }: Values, dryRun = false) =>
    account.removeDevice(device, {
      ...(since ? { since: new Date(since) } : { keep }),
      keepAdmitted: keepAdmitted === "on",
      ...choicesIn(values),
      force: true,
      dryRun,
    });
  return (
    <DialogRow {...describe(device)} isDanger verb="Remove" title={`Remove ${device.name}?`}>
      <p>It loses access to your account and all your teams. The data that it has stays on it.</p>
      <ActionForm
        button="Remove device"
        look="danger"
        closes
        action={remove}
        dryRun={(values) => remove(values, true)}
      >
        <details>
          <summary>It was stolen</summary>
          <div className="stack">
            <TextField type="datetime-local" name="since" label="Undo its changes since" required={false} />
            <small>This also removes the devices that it has added.</small>
            <Checkbox name="keepAdmitted" label="Keep the people whom it has invited since then" />
          </div>
        </details>
      </ActionForm>
    </DialogRow>
  );
}

function AddDevice() {
  const [link, setLink] = useState<string>();
  const [outcome, setOutcome] = useState("");

  async function add() {
    const made = await account.link();
    setLink(made);
    awaitDevice(made).catch((error: unknown) => setOutcome(wordsFor(problemOf(error))));
  }

  async function awaitDevice(made: string) {
    const { name, isDone } = await account.linked(made);
    setOutcome(
      isDone
        ? `Done: ${name} has all your teams.`
        : `${name} is added. Keep this page open until it has all your teams.`,
    );
  }

  if (outcome) return <p role="alert">{outcome}</p>;
  if (link)
    return (
      <ShareLink
        link={link}
        label="Device link"
        hint="Open it on your other device within ten minutes, and show it to nobody else."
      />
    );
  return (
    <ActionForm button="Create a link" icon="link" action={add}>
      <p>A link signs in your other device, without a passkey or words.</p>
    </ActionForm>
  );
}
