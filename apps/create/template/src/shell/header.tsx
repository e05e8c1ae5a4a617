import { useLive, useSnapshot, useTeam } from "@lattice/react";
import { lazy } from "react";
import { account, app } from "../app.ts";
import { SaveAccount } from "./account/save-account.tsx";
import { Avatar } from "./ui/avatar.tsx";
import { DialogButton } from "./ui/dialog.tsx";
import { Icon } from "./ui/icon.tsx";
import { useStatus } from "./use-status.ts";

// These load on first use, so that the app starts sooner.
const Account = lazy(async () => ({ default: (await import("./account/account.tsx")).Account }));
const Storage = lazy(async () => ({ default: (await import("./account/storage.tsx")).Storage }));
const Members = lazy(async () => ({ default: (await import("./team/members.tsx")).Members }));
const Teams = lazy(async () => ({ default: (await import("./team/teams.tsx")).Teams }));

export function Header() {
  return (
    <header>
      <TeamsButton />
      <StatusButton />
      <MembersButton />
      <AccountButton />
    </header>
  );
}

function TeamsButton() {
  const { name } = useTeam(app);
  const face = (
    <>
      <Avatar name={name} isTeam />
      <span className="unseen">Teams: </span>
      <b>{name}</b>
      <Icon name="down" />
    </>
  );
  return (
    <DialogButton title="Teams" className="quiet teams" face={face}>
      <Teams />
    </DialogButton>
  );
}

function StatusButton() {
  const { label, tone, text } = useStatus();
  return (
    <DialogButton title={label} className={`quiet status ${tone}`}>
      <p>{text}</p>
      <SaveAccount />
      <Storage />
    </DialogButton>
  );
}

function MembersButton() {
  const members = useLive(useTeam(app).members);
  const face = (
    <>
      <Icon name="people" />
      <span className="wide-only">Members</span> {members.length}
    </>
  );
  return (
    <DialogButton title="Members" className="quiet" face={face}>
      <Members />
    </DialogButton>
  );
}

export function AccountButton() {
  const { name } = useSnapshot(account.status).value;
  const face = (
    <>
      <Avatar name={name} />
      <span className="unseen">Account</span>
    </>
  );
  return (
    <DialogButton title="Account" className="quiet square" face={face}>
      <Account />
    </DialogButton>
  );
}
