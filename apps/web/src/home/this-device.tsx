/** The name of this device, signing out, and the facts that only an operator needs. */
import { useMutation } from "@tanstack/react-query";
import { useRef, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { isOtherDevice } from "../connection/other-device.ts";
import { signOut } from "../connection/session.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Hash } from "../parts/hash.tsx";
import { Problem } from "../parts/notice.tsx";
import { RenameForm } from "../inputs/rename-form.tsx";
import { useEdit } from "../inputs/use-edit.tsx";
import { UserText } from "../parts/user-text.tsx";
import { timeText } from "../text/times.ts";
import { renameDevice } from "./rename-device.ts";

interface ThisDeviceProps {
  readonly status: daemon.NodeStatus;
  /** The first visit asks for the name itself. */
  readonly offersName: boolean;
}

export function ThisDevice({ status, offersName }: ThisDeviceProps): ReactNode {
  const leave = useMutation({ mutationFn: () => signOut(), onSuccess: () => queryClient.resetQueries() });
  return (
    <section className="stack this-device" aria-labelledby="home-device">
      <div className="section-head">
        <h2 id="home-device">This device</h2>
        {/* Another device signs out under Devices, which says that this ends its pairing. */}
        {isOtherDevice() ? null : (
          <Button variant="quiet" isBusy={leave.isPending} onClick={() => leave.mutate()}>
            Sign out
          </Button>
        )}
      </div>
      <Problem what="Could not sign out" error={leave.error} />
      {offersName ? <DeviceName status={status} /> : null}
      <details>
        <summary>Advanced</summary>
        <Facts status={status} />
      </details>
    </section>
  );
}

function DeviceName({ status: { name, hostName } }: { readonly status: daemon.NodeStatus }): ReactNode {
  const edit = useEdit<string>({ key: "name.node", what: "the name", saved: name });
  const row = useRef<HTMLDivElement>(null);
  const forget = (): void => {
    row.current?.focus();
    edit.forget();
  };
  return (
    <div className="rows">
      <div className="row" ref={row} tabIndex={-1} data-focus-home>
        {edit.draft === undefined ? (
          <>
            <div className="row-main">
              {name === "" ? (
                "It has no name yet, so other members see only a code."
              ) : (
                <>
                  Others see it as{" "}
                  <strong>
                    <UserText text={name} />
                  </strong>
                </>
              )}
            </div>
            <Button icon="edit" onClick={() => edit.set(name || hostName)}>
              Rename
            </Button>
          </>
        ) : (
          <RenameForm what="this device" edit={{ ...edit, forget }} onRename={renameDevice} />
        )}
      </div>
    </div>
  );
}

function Facts({ status }: { readonly status: daemon.NodeStatus }): ReactNode {
  return (
    <dl className="card facts">
      <div>
        <dt>Public key</dt>
        <dd>
          <Hash bytes={status.publicKey} what="the public key" />
        </dd>
      </div>
      <div>
        <dt>Version</dt>
        <dd>{status.version}</dd>
      </div>
      <div>
        <dt>Started</dt>
        <dd>{timeText(Number(status.startedMs))}</dd>
      </div>
      <div>
        <dt>Process</dt>
        <dd>{status.pid}</dd>
      </div>
      <div className="fact-wide">
        <dt>Data folder</dt>
        <dd>
          <code className="break">{status.dataDirectory}</code>
        </dd>
      </div>
      <div className="fact-wide">
        <dt>Addresses</dt>
        <dd>
          {status.addresses.map((address) => (
            <div key={address}>
              <span className="hash">
                <code className="break">{address}</code>
                <CopyButton text={address} what="the address" />
              </span>
            </div>
          ))}
        </dd>
      </div>
    </dl>
  );
}
