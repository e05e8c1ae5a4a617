import { describeInvite, peekTeam, problemOf } from "@lattice/app";
import { useJoin, useSnapshot } from "@lattice/react";
import { ActionForm } from "../action-form.tsx";
import { AccountButton } from "../header.tsx";
import { Notices } from "../notices.tsx";
import { goTo } from "../routes/use-path.ts";
import { useIsActionRunning } from "../running-actions.ts";
import { useScreens } from "../screens-context.ts";
import { useWords } from "../texts/words-for.ts";
import { Avatar } from "../ui/avatar.tsx";
import { Icon } from "../ui/icon.tsx";
import { Row } from "../ui/row.tsx";
import { NameField, NewTeam } from "./new-team.tsx";
import { Progress, Retrying } from "./progress.tsx";
import { SignIn } from "./sign-in.tsx";
import { Title } from "./title.tsx";
import { lacksTeam, wantedTitle } from "./wanted-title.ts";

/** Shown in a browser that has no team, has opened an invite, or lacks the team that the address names. */
export function Start() {
  const { account, home, texts } = useScreens();
  const { invite, decline, error, progress, isRetrying } = useJoin();
  const status = useSnapshot(account.status);
  const { state, isPhraseSaved, teams } = status.value;
  // Until then, a person with an account would be asked for their name, and to sign in.
  const isKnown = status.isReady || status.error !== undefined;
  const wanted = invite ? undefined : peekTeam();
  const isExplained = isRetrying || (wanted !== undefined && lacksTeam(error));
  const problem = error && !isExplained ? problemOf(error) : undefined;
  const wordsFor = useWords(problem ? [problem] : [], texts);
  const words = problem && wordsFor(problem);
  // Somebody who was let back in must sign in again in a browser that the team has never known.
  const needsPhrase = problem?.code === "phrase-needed";
  return (
    <>
      {(isPhraseSaved || teams.length > 0 || state === "ended") && (
        <header className="lattice lattice-header lattice-bare">
          <AccountButton />
        </header>
      )}
      <main className="lattice lattice-main lattice-start" tabIndex={-1}>
        {invite ? (
          <InviteTitle invite={invite} />
        ) : wanted ? (
          <WantedTitle id={wanted} />
        ) : (
          <Title
            icon="check"
            title={texts.welcome(document.title)}
            lines={[texts.welcomeHint, texts.privacy]}
          />
        )}
        <Notices />
        {words && (
          <p role="alert" className="lattice-error">
            {words}
          </p>
        )}
        {isKnown && (invite ? <Join invite={invite} /> : wanted ? <OwnTeams /> : <NewTeam />)}
        {isRetrying && !progress ? <Retrying /> : <Progress progress={progress} />}
        <SignIn
          isOffered={isKnown && (!isPhraseSaved || needsPhrase)}
          isAlone={wanted !== undefined && teams.length === 0}
        />
        {invite && (
          <button className="lattice-quiet" onClick={decline}>
            {texts.notNow}
          </button>
        )}
        {wanted && (
          <button className="lattice-quiet" onClick={() => goTo(home ?? location.pathname)}>
            {texts.goToStart}
          </button>
        )}
      </main>
    </>
  );
}

/** Anybody can put any names into an invite, so the text says where they come from. */
function InviteTitle({ invite }: { invite: string }) {
  const { texts } = useScreens();
  const { team, inviter } = describeInvite(invite) ?? {};
  return (
    <Title
      icon="people"
      title={team ? texts.invitedTo(team) : texts.invited}
      lines={[inviter && texts.invitedBy(inviter), texts.invitedHint(document.title), texts.privacy]}
    />
  );
}

function WantedTitle({ id }: { id: string }) {
  const { account, texts } = useScreens();
  const { value, isReady } = useSnapshot(account.status);
  const { error } = useJoin();
  // A sign-in brings the account before its teams.
  const isRunning = useIsActionRunning();
  const title =
    isRunning || (!isReady && (!error || lacksTeam(error))) ? "opening" : wantedTitle(id, value, error);
  const needsInvite = title === "notInTeam" || title === "signInForLink";
  const lines = [
    texts.linkToTeam(document.title),
    title === "teamNotHere" ? texts.teamNotHereHint : undefined,
    needsInvite ? texts.askForInvite : undefined,
  ];
  return <Title icon="link" title={texts[title]} lines={lines} />;
}

function Join({ invite }: { invite: string }) {
  const { account, texts } = useScreens();
  const { join } = useJoin();
  const { name } = useSnapshot(account.status).value;
  return (
    <ActionForm
      button={name ? texts.joinAs(name) : texts.join}
      action={({ personName }) => join(invite, { personName })}
    >
      <NameField />
    </ActionForm>
  );
}

function OwnTeams() {
  const { account, texts } = useScreens();
  const { open } = useJoin();
  const teams = useSnapshot(account.status).value.teams.filter(({ state }) => state === "member");
  if (teams.length === 0) return null;
  return (
    <section>
      <p className="lattice-divider">{texts.yourTeams}</p>
      <ul aria-label={texts.yourTeams}>
        {teams.map(({ id, name }) => (
          <li key={id}>
            <button className="lattice-row" onClick={() => void open(id)}>
              <Row icon={<Avatar name={name} isTeam />} label={name} />
              <Icon name="right" />
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
