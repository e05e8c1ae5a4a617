/** The person's devices, and the paired ones that may open this page. Only the node's own machine can pair and unpair. */
import { useMutation } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { OwnDevices } from "../account/own-devices.tsx";
import { lattice } from "../connection/lattice.ts";
import { isOtherDevice } from "../connection/other-device.ts";
import { signOut } from "../connection/session.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { PageHead } from "../parts/page-head.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { shownText } from "../text/shown-text.ts";
import { Fingerprint } from "./fingerprint.tsx";
import { PairDialog, type Offer } from "./pair-dialog.tsx";
import { reloadDevices, useDevices } from "./use-devices.ts";
import "./devices.css";

const COMMAND = "lattice --daemon --web-remote 8443";

export function DevicesPage(): ReactNode {
  return (
    <div className="page">
      <PageHead title="Devices">
        <SignOut />
      </PageHead>
      <OwnDevices />
      {isOtherDevice() ? (
        <Lead note="To pair or remove devices, open this page on the machine that runs the node.">
          This device is paired
        </Lead>
      ) : (
        <Devices />
      )}
      <p className="muted">A paired device only opens this page, and has no copy of its own.</p>
    </div>
  );
}

function SignOut(): ReactNode {
  const [isAsking, setIsAsking] = useState(false);
  const leave = async (): Promise<void> => {
    await signOut();
    await queryClient.resetQueries();
  };
  return (
    <>
      <Button onClick={() => setIsAsking(true)}>Sign out</Button>
      {isAsking && (
        <ConfirmDialog title="Sign out?" verb="Sign out" onConfirm={leave} onClose={() => setIsAsking(false)}>
          <p>To return in this browser, you need a new {isOtherDevice() ? "code" : "link"} from the node.</p>
        </ConfirmDialog>
      )}
    </>
  );
}

function Devices(): ReactNode {
  const { data: list, error, refetch } = useDevices();
  if (list === undefined)
    return error === null ? (
      <Loading what="the devices" />
    ) : (
      <Problem error={error} onRetry={() => void refetch()} />
    );
  const [address] = list.addresses;
  return (
    <>
      {address === undefined ? <TurnedOff hasDevices={list.devices.length > 0} /> : <TurnedOn list={list} />}
      <ul className="rows" aria-label="Paired devices">
        {list.devices.map((device) => (
          <DeviceRow key={device.id} device={device} />
        ))}
      </ul>
      {address !== undefined && (
        <section className="card">
          <h2>Address</h2>
          <Copyable text={address} what="the address" />
          <p className="muted">
            If a browser warns you there, continue only if it shows this SHA-256 fingerprint:
          </p>
          <Fingerprint text={list.fingerprint} />
        </section>
      )}
    </>
  );
}

function TurnedOff({ hasDevices }: { readonly hasDevices: boolean }): ReactNode {
  return (
    <>
      <Lead note={hasDevices && "The devices below regain access when you allow other devices again."}>
        Only this machine can open this page
      </Lead>
      <section className="card">
        <h2>Use it on your phone or another computer</h2>
        <p>
          Restart the node with this flag, and then pair the device here with a code. The connection is
          encrypted.
        </p>
        <Copyable text={COMMAND} what="the command" />
      </section>
    </>
  );
}

function TurnedOn({ list: { devices } }: { readonly list: daemon.ListDevicesReply }): ReactNode {
  const [offer, setOffer] = useState<Offer>();
  const offering = useMutation({
    mutationFn: async (): Promise<Offer> => {
      const reply = await lattice.node.pairDevice({});
      // An older list would say that the code is not valid.
      await reloadDevices();
      return { reply, known: devices.map(({ id }) => id) };
    },
    onSuccess: setOffer,
  });
  const count = devices.length;
  return (
    <>
      <Lead
        note="A paired device can read and change everything that you can here, except this list."
        actions={
          <Button variant="primary" icon="plus" isBusy={offering.isPending} onClick={() => offering.mutate()}>
            Pair a device
          </Button>
        }
      >
        {count === 0
          ? "No device is paired yet"
          : `${count} other ${count === 1 ? "device" : "devices"} can open this page`}
      </Lead>
      {offer === undefined ? (
        <Problem what="Could not make a code" error={offering.error} />
      ) : (
        <PairDialog offer={offer} renewal={offering} onClose={() => setOffer(undefined)} />
      )}
    </>
  );
}

function DeviceRow({ device }: { readonly device: daemon.PairedDevice }): ReactNode {
  const [isAsking, setIsAsking] = useState(false);
  const remove = async (): Promise<void> => {
    await lattice.node.removeDevice({ device: device.id });
    await reloadDevices();
  };
  return (
    <li className="row">
      <strong className="row-main">
        <UserText text={device.name} clip />
      </strong>
      <span className="row-meta">
        Paired <Ago ms={Number(device.pairedMs)} isPast /> · last seen{" "}
        <Ago ms={Number(device.seenMs)} isPast />
      </span>
      <span className="row-actions">
        <Button aria-label={`Remove ${shownText(device.name)}`} onClick={() => setIsAsking(true)}>
          Remove
        </Button>
      </span>
      {isAsking && (
        <ConfirmDialog
          title={`Remove ${shownText(device.name)}?`}
          verb="Remove"
          isDangerous
          onConfirm={remove}
          onClose={() => setIsAsking(false)}
        >
          <p>It loses access at once. Its writes stay, and so do the members that it has invited.</p>
        </ConfirmDialog>
      )}
    </li>
  );
}

function Copyable({ text, what }: { readonly text: string; readonly what: string }): ReactNode {
  return (
    <p className="device-text">
      <code>{text}</code>
      <CopyButton text={text} what={what} />
    </p>
  );
}
