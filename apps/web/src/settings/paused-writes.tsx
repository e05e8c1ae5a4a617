/** Says why this node cannot write after a lost disk, and offers to continue anyway. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { ConfirmButton } from "../inputs/confirm-button.tsx";
import { Notice, Problem } from "../parts/notice.tsx";

export function PausedWrites({ id, reason }: { readonly id: string; readonly reason: string }): ReactNode {
  const resume = useMutation({
    mutationFn: () => lattice.store.resumeWrites({ store: id }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.status(id) }),
  });
  if (reason === "") return null;
  const button = (
    <ConfirmButton
      question="Write before this device's earlier changes are back? That can fork its history."
      verb="Accept"
      disabled={resume.isPending}
      onConfirm={() => resume.mutate()}
    >
      Resume writes
    </ConfirmButton>
  );
  return (
    <>
      <Notice kind="warning" actions={button}>
        Read-only: {reason}
      </Notice>
      <Problem what="Could not resume writes" error={resume.error} />
    </>
  );
}
