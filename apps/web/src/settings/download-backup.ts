/** Has the browser download a signed export straight from the node, so that its size does not matter to the page. */
import { LatticeError, type ErrorCode } from "@lattice/model/errors";
import { backOffMs, foregroundTimers, pause } from "@lattice/model/internal/waiting";

const PAUSE_MS_MIN = 25;
const PAUSE_MS_MAX = 1_000;

interface Problem {
  readonly code: ErrorCode;
  readonly detail: string;
  readonly details?: Readonly<Record<string, string>>;
}

/** See `/api/backups` in docs/reference/http.md. */
export interface BackupStatus {
  readonly state: "preparing" | "ready" | "sending" | "done" | "incomplete" | "failed";
  readonly bytes: number;
  readonly missing: readonly string[];
  readonly problem?: Problem;
}

interface DownloadOptions {
  /** Id in hex. */
  readonly store: string;
  /** The beginning of the file's name. */
  readonly name: string;
  readonly acceptIncomplete: boolean;
  readonly onStatus: (status: BackupStatus) => void;
}

/** Resolves when the node has sent all of the file, or has found that it would be incomplete. */
export async function downloadBackup({
  store,
  name,
  acceptIncomplete,
  onStatus,
}: DownloadOptions): Promise<void> {
  const { id } = await ask<{ id: string }>("POST", `?store=${store}&accept_incomplete=${acceptIncomplete}`);
  let isSaving = false;
  for (let pollCount = 0; ; pollCount++) {
    const status = await ask<BackupStatus>("GET", `/${id}`);
    if (status.problem !== undefined) throw errorOf(status.problem);
    onStatus(status);
    if (status.state === "done" || status.state === "incomplete") return;
    if (status.state === "ready" && !isSaving) {
      isSaving = true;
      const download = `${name}${status.missing.length > 0 ? "-incomplete" : ""}.lattice`;
      Object.assign(document.createElement("a"), { href: `/api/backups/${id}/file`, download }).click();
    }
    await pause(foregroundTimers, backOffMs(pollCount, { minMs: PAUSE_MS_MIN, maxMs: PAUSE_MS_MAX }));
  }
}

async function ask<Reply>(method: string, rest: string): Promise<Reply> {
  try {
    const response = await fetch(`/api/backups${rest}`, { method });
    const body: unknown = await response.json();
    if (response.ok) return body as Reply;
    throw errorOf(body as Problem);
  } catch (cause) {
    if (cause instanceof LatticeError) throw cause;
    throw new LatticeError("unavailable", "the node is unreachable: try again when it is back", { cause });
  }
}

function errorOf({ code, detail, details = {} }: Problem): LatticeError {
  return new LatticeError(code, detail, { details });
}
