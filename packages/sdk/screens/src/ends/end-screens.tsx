/** Says that a team or the account has ended, and offers the next step. */
import { useJoin, useSnapshot, useTeam } from "@lattice/react";
import { lazy, useEffect, type ReactNode } from "react";
import { AccountButton } from "../header.tsx";
import { useScreens } from "../screens-context.ts";
import { Title } from "../start/title.tsx";
import { DialogButton } from "../ui/dialog.tsx";
import { Icon } from "../ui/icon.tsx";
import { accountEndOf, teamEndTitle, type AccountEnd } from "./end-titles.ts";

const DeleteCopy = lazy(async () => ({ default: (await import("./delete-copy.tsx")).DeleteCopy }));
const SignOut = lazy(async () => ({ default: (await import("../account/sign-out.tsx")).SignOut }));

/** Shows an end in place of its children. `isInTeam` says that a team is open and still syncs, which it does without the account. */
export function UnlessEnded({ isInTeam = false, children }: { isInTeam?: boolean; children: ReactNode }) {
  const { account, texts } = useScreens();
  const { ended, dismiss } = useJoin();
  const status = useSnapshot(account.status).value;
  const accountEnd = isInTeam ? undefined : accountEndOf(status);
  if (accountEnd !== undefined) return <AccountEnded end={accountEnd} />;
  const title = ended && teamEndTitle(ended, status);
  if (ended === undefined || title === undefined) return children;
  return (
    <main className="lattice lattice-main lattice-start" tabIndex={-1}>
      <div role="alert">
        <Title
          icon="leave"
          title={title === "signedOut" ? texts.signedOut : texts[title](ended.name)}
          lines={[texts[`${title}Hint`]]}
        />
      </div>
      <button className="lattice-primary" onClick={dismiss}>
        {texts.continue}
      </button>
    </main>
  );
}

function AccountEnded({ end }: { end: AccountEnd }) {
  const { texts } = useScreens();
  const { ended, dismiss } = useJoin();
  // A deleted team has ended with the account, so it needs no screen of its own afterwards. One that has closed does,
  // because this screen goes as soon as the other tab has signed out.
  useEffect(() => {
    if (ended?.cause === "deleted") dismiss();
  }, [ended, dismiss]);
  return (
    <>
      <header className="lattice lattice-header lattice-bare">
        <AccountButton />
      </header>
      <main className="lattice lattice-main lattice-start" tabIndex={-1}>
        <div role="alert">
          <Title icon="leave" title={texts[end]} lines={[texts[`${end}Hint`]]} />
        </div>
        <DialogButton title={texts.startAgain} className="lattice-primary">
          <SignOut />
        </DialogButton>
      </main>
    </>
  );
}

/** The app stays below it, because the last copy may have changes that nobody else has. */
export function OutOfTeam() {
  const { app, account, texts } = useScreens();
  const team = useTeam(app);
  const { state, teams } = useSnapshot(account.status).value;
  // Leaving takes a team off the account's list, and a removal does not.
  const hasLeft = state === "active" && !teams.some(({ id }) => id === team.id);
  return (
    <section className="lattice lattice-card lattice-out" role="status">
      <h2>
        <Icon name="leave" /> {hasLeft ? texts.leftTeam : texts.outOfTeam}
      </h2>
      <p>{texts.outOfTeamHint}</p>
      <DialogButton title={texts.deleteCopy}>
        <DeleteCopy id={team.id} />
      </DialogButton>
    </section>
  );
}
