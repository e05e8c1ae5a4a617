import { problemOf, type AccountDevice } from "@lattice/app";
import { useSnapshot } from "@lattice/react";
import { useState } from "react";
import type { dialogTexts } from "../texts/dialog-texts.ts";
import { wordsForAll } from "../texts/words-for.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { linkPage } from "../routes/link-page.ts";
import { DialogRow } from "../ui/dialog.tsx";
import { Checkbox, TextField } from "../ui/fields.tsx";
import { Row, type RowProps } from "../ui/row.tsx";
import { ShareLink } from "../ui/share-link.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";

export function Devices() {
  const { account, texts } = useDialogScreens();
  const { devices, problems } = useSnapshot(account.status).value;
  // The account has lost these, but a team has not.
  const unfinished = new Map(
    problems.flatMap(({ code, data, advice }) => {
      if (code === "device-still-in-team") return [[data.key, data.device] as const];
      const key = advice.find(({ kind }) => kind === "give-earlier-phrase")?.subject;
      return code === "outranked" && key ? [[key, data.member] as const] : [];
    }),
  );
  return (
    <section>
      <h3>{texts.devices}</h3>
      <ul aria-label={texts.yourDevices}>
        {devices.map((device) => (
          <li key={device.key}>
            {device.isThisDevice ? (
              <div className="lattice-row">
                <Row {...describe(device, texts)} />
              </div>
            ) : (
              <OtherDevice device={device} />
            )}
          </li>
        ))}
      </ul>
      {[...unfinished].map(([key, name]) => (
        <ActionForm
          key={key}
          button={texts.removeAgain(name)}
          look="danger"
          canForce
          action={(values) => account.removeDevice(key, choicesIn(values))}
        />
      ))}
      <DialogRow icon="plus" label={texts.addDevice}>
        <AddDevice />
      </DialogRow>
    </section>
  );
}

function describe({ name, isThisDevice, addedMs }: AccountDevice, texts: typeof dialogTexts): RowProps {
  const facts = [isThisDevice && texts.thisDevice, addedMs && texts.deviceAdded(texts.time(addedMs))];
  return {
    icon: /iPhone|Android/.test(name) ? "phone" : "computer",
    label: name,
    detail: facts.filter(Boolean).join(" · "),
  };
}

/**
 * The node first fetches what only that device has, and refuses if it cannot. A stolen device must not hold up its own
 * removal, so that is forced, after the form has shown what the dry run would lose.
 */
function OtherDevice({ device }: { device: AccountDevice }) {
  const { account, texts } = useDialogScreens();
  const remove = ({ since, keepAdmitted, ...values }: Values, dryRun = false) =>
    account.removeDevice(device, {
      ...choicesIn(values),
      ...(since && { since: new Date(since), force: true }),
      keepAdmitted: keepAdmitted === "on",
      dryRun,
    });
  return (
    <DialogRow
      {...describe(device, texts)}
      isDanger
      verb={texts.remove}
      title={texts.removeQuestion(device.name)}
    >
      <p>{texts.removeDeviceHint}</p>
      <ActionForm
        button={texts.removeDevice}
        look="danger"
        closes
        canForce
        action={remove}
        dryRun={(values) => remove(values, true)}
      >
        <details>
          <summary>{texts.stolen}</summary>
          <div className="lattice-stack">
            <TextField type="datetime-local" name="since" label={texts.stolenSince} required={false} />
            <small>{texts.stolenHint}</small>
            <Checkbox name="keepAdmitted" label={texts.keepInvited} />
          </div>
        </details>
      </ActionForm>
    </DialogRow>
  );
}

export function AddDevice() {
  const { account, home, texts } = useDialogScreens();
  const [link, setLink] = useState<string>();
  const [outcome, setOutcome] = useState("");

  async function add() {
    const made = await account.link(linkPage(home));
    setLink(made);
    awaitDevice(made).catch(async (error: unknown) =>
      setOutcome(await wordsForAll([problemOf(error)], texts)),
    );
  }

  async function awaitDevice(made: string) {
    const { name, isDone } = await account.linked(made);
    setOutcome(isDone ? texts.deviceIsDone(name) : texts.deviceIsFetching(name));
  }

  if (outcome) return <p role="alert">{outcome}</p>;
  if (link) return <ShareLink link={link} label={texts.deviceLink} hint={texts.deviceLinkHint} />;
  return (
    <ActionForm button={texts.createLink} icon="link" action={add}>
      <p>{texts.addDeviceHint}</p>
    </ActionForm>
  );
}
