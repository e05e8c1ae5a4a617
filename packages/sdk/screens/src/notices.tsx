import type { Problem } from "@lattice/app";
import { useLive, useSnapshot, useTeam } from "@lattice/react";
import type { ReactNode } from "react";
import { useScreens } from "./screens-context.ts";
import { useWords } from "./texts/words-for.ts";
import { ActionForm } from "./action-form.tsx";
import { oneForEachCode } from "./one-for-each-code.ts";
import { useIsActionRunning } from "./running-actions.ts";
import { Icon } from "./ui/icon.tsx";

/** The status in the header says these, or the list of links, or the card of a team that has ended. */
const SHOWN_ELSEWHERE = new Set([
  "phrase-unsaved",
  "only-admin",
  "account-not-kept",
  "group-link-ended",
  "removed",
]);
/** These also come and go during a sign-in, a move or a removal. */
const HALF_DONE = new Set([
  "team-missing",
  "team-not-in-account",
  "team-not-kept",
  "move-unfinished",
  "device-still-in-team",
  "device-still-in-account",
  "account-without-team",
]);

export function TeamNotices() {
  const { app, texts } = useScreens();
  const team = useTeam(app);
  const { isAdmin } = useLive(team.me);
  const { problems } = useLive(team.status);

  /** An admin decides, because a removed member can backdate changes, and one without a device may only have signed out. */
  function decision({ code, data, advice }: Problem) {
    const key = advice[0]?.subject;
    if (!isAdmin || !key) return null;
    if (code === "writes-missed")
      return (
        <ActionForm
          button={texts.keepChanges(data.member)}
          look="secondary"
          action={() => team.keepWrites(key)}
        />
      );
    if (code !== "member-without-device") return null;
    return (
      <ActionForm
        button={texts.removeMember(data.member)}
        look="danger"
        canForce
        action={({ phrase, force }) => team.remove(key, { phrase, force: force === "on" })}
        dryRun={({ phrase, force }) => team.remove(key, { phrase, force: force === "on", dryRun: true })}
      />
    );
  }

  return <Notices more={problems} actionFor={decision} />;
}

/** Shows the warnings of the account, and `more`. */
export function Notices({
  more = [],
  actionFor,
}: {
  more?: readonly Problem[];
  actionFor?: (problem: Problem) => ReactNode;
}) {
  const { account, texts } = useScreens();
  const { problems, teams } = useSnapshot(account.status).value;
  const isRunning = useIsActionRunning();
  // The server also refuses a device that is out of the team, and the header says that already.
  const isOut = (name: string) => !teams.some((team) => team.name === name && team.state === "member");
  const listed = [...problems, ...more]
    .filter(({ code }) => !SHOWN_ELSEWHERE.has(code) && !(isRunning && HALF_DONE.has(code)))
    .filter(({ code, data }) => code !== "team-not-kept" || !isOut(data.team));
  const wordsFor = useWords(listed, texts);

  async function keepPrivateWrites(device: string) {
    const own = await account.open();
    try {
      await own?.keepWrites(device);
    } finally {
      await own?.close();
    }
  }

  function buttonFor(problem: Problem) {
    const [first] = problem.advice;
    if (problem.code !== "writes-missed" || first?.kind !== "keep-private-writes")
      return actionFor?.(problem);
    return (
      <ActionForm
        button={texts.keepChanges(problem.data.member)}
        look="secondary"
        action={() => keepPrivateWrites(first.subject!)}
      />
    );
  }

  const shown = oneForEachCode(listed, wordsFor, (problem) => Boolean(buttonFor(problem)));
  return (
    <div className="lattice lattice-notices" aria-live="polite">
      {shown.map(({ words, problem }) => (
        <div key={words} className="lattice-notice">
          <Icon name="warning" />
          <p>{words}</p>
          {buttonFor(problem)}
        </div>
      ))}
    </div>
  );
}
