import { problemOf } from "@lattice/app";
import { useJoin, useSnapshot } from "@lattice/react";
import { account } from "../../app.ts";
import { wordsFor } from "../../problems.ts";
import { ActionForm } from "../action-form.tsx";
import { AccountButton } from "../header.tsx";
import { Notices } from "../notices.tsx";
import { Icon } from "../ui/icon.tsx";
import { NameField, NewTeam } from "./new-team.tsx";
import { Progress, Retrying } from "./progress.tsx";
import { SignIn } from "./sign-in.tsx";

/** Shown in a browser that has no team, or has opened an invite. */
export function Start() {
  const { invite, join, decline, error, progress, isRetrying } = useJoin();
  const { state, name, isPhraseSaved, teams } = useSnapshot(account.status).value;
  const problem = error && !isRetrying ? problemOf(error) : undefined;
  // Somebody who was let back in must sign in again in a browser that the team has never known.
  const needsPhrase = problem?.code === "phrase-needed";
  return (
    <>
      {(isPhraseSaved || teams.length > 0 || state === "ended") && (
        <header className="bare">
          <AccountButton />
        </header>
      )}
      <main className="start" tabIndex={-1}>
        <hgroup>
          <span className="logo">
            <Icon name={invite ? "people" : "check"} />
          </span>
          <h1>{invite ? "You are invited" : `Welcome to ${document.title}`}</h1>
          <p>
            {invite ? `Join your team in ${document.title}.` : "Create a team, or open an invite link."}
            <br />
            Only its members can read its data.
          </p>
        </hgroup>
        <Notices />
        {problem && (
          <p role="alert" className="error">
            {wordsFor(problem)}
          </p>
        )}
        {invite ? (
          <ActionForm
            button={name ? `Join as ${name}` : "Join the team"}
            action={({ personName }) => join(invite, { personName })}
          >
            <NameField />
          </ActionForm>
        ) : (
          <NewTeam />
        )}
        {isRetrying && !progress ? <Retrying /> : <Progress progress={progress} />}
        <SignIn isOffered={!isPhraseSaved || needsPhrase} />
        {invite && (
          <button className="quiet" onClick={decline}>
            Not now
          </button>
        )}
      </main>
    </>
  );
}
