/** The rows about the account, among the settings of its person. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { codeIn, reasonOf } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { isOtherDevice } from "../connection/other-device.ts";
import { reloadStores } from "../data/queries.ts";
import { useAttention } from "../home/use-attention.ts";
import { Button } from "../parts/button.tsx";
import { Problem } from "../parts/notice.tsx";
import { Setting } from "../settings/setting.tsx";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import { sentence } from "../text/sentence.ts";
import { shownText } from "../text/shown-text.ts";

export function AccountSettings({ account }: { readonly account: daemon.Account }): ReactNode {
  const { state, saved, needsMoreThanKeeper, phraseSaved, teams, devices, keepers, warnings } = account;
  const openDialog = useOpenDialog();
  const save = useMutation({
    mutationFn: () => lattice.node.saveAccount({}),
    onSuccess: reloadStores,
    onError(error) {
      if (codeIn(reasonOf(error))?.code !== "phrase-needed") return;
      save.reset();
      openDialog({ kind: "phrase", isKnown: true });
    },
  });
  const here = (actions: ReactNode): ReactNode => (isOtherDevice() ? null : actions);
  const needsPhrase = state === "ended" || teams.some((team) => team.state === "missing");
  const copies = devices.filter(({ hasEverything }) => hasEverything).map(({ name }) => name);
  const facts = [
    ...(copies.length > 0 ? [`Everything is also on ${copies.join(", ")}.`] : []),
    ...(copies.length > 0 && !saved ? ["If you lose all your devices, you need a backup."] : []),
    ...(keepers.length > 0 ? [`Keep this address with the phrase: ${keepers.join(" or ")}.`] : []),
    ...(phraseSaved ? ["If you lose the phrase, run “lattice account new-phrase”."] : []),
  ];
  // The top of the page lists the others.
  const needs = useAttention().data?.needs ?? [];
  const unlisted = warnings.filter((warning) => !needs.some(({ text }) => warning.endsWith(text)));
  const verdict = saved
    ? "It brings back all your teams, with the address of a keeper."
    : copies.length > 0 && !needsMoreThanKeeper
      ? "It brings back all your teams, with the address of another device."
      : "It would not bring everything back yet.";
  return (
    <>
      <Setting
        name="Recovery phrase"
        help={shownText([verdict, ...facts, ...unlisted.map(sentence)].join(" "))}
        actions={here(
          <>
            {phraseSaved ? null : (
              <Button onClick={() => openDialog({ kind: "phrase" })}>Show my phrase</Button>
            )}
            {needsPhrase ? (
              <Button onClick={() => openDialog({ kind: "join", isRecovery: true })}>Recover</Button>
            ) : null}
            {warnings.length === 0 || !phraseSaved ? null : (
              <Button isBusy={save.isPending} onClick={() => save.mutate()}>
                Save my account
              </Button>
            )}
          </>,
        )}
      >
        <Problem what="Could not save the account" error={save.error} />
      </Setting>
      <Setting
        name="Your devices"
        help={`${shownText(devices.map(({ name }) => name).join(", "))}. To remove one from all teams, run “lattice account remove-device”.`}
        actions={
          phraseSaved
            ? here(<Button onClick={() => openDialog({ kind: "link" })}>Link a device</Button>)
            : null
        }
      />
      <Setting
        name="Your teams"
        help={shownText(teams.map(({ name }) => name).join(", ")) || "None yet."}
        actions={<Button onClick={() => openDialog({ kind: "team" })}>New team</Button>}
      />
    </>
  );
}
