/**
 * The backup of a keeper, on a disk or mount that may hang. The keeper must go on serving then. Service.
 *
 * A child process does all work on that disk, and is killed if it makes no progress. This class passes calls to it, and
 * starts the next process after a pause. Unless the backup is `working`, calls fail at once, with two exceptions.
 * `check` reports no damage. And urgent changes, such as removals, are *owed*: they are saved, and follow when the
 * backup works again. One that fails, as on a full disk, stays owed too, and the next round of backups begins with it.
 *
 *   opening ──► working   the first process has opened the backup
 *   opening ──► stalled   that process is slow, or has ended
 *   working ──► stalled   the process hangs or ends
 *   stalled ──► working   the slow process or a new one has opened the backup
 *   any     ──► refused   the process answers, but cannot open the backup, as when its disk is unmounted
 *   refused ──► working   a later attempt has opened it, or the operator has asked for a new one
 */
import { addAbortListener } from "node:events";
import { resolve } from "node:path";
import { diskError, type BackupFolder } from "@lattice/keeper";
import { LatticeError, worded, type Log, type Wording } from "@lattice/model";
import { backOffMs } from "@lattice/model/internal/waiting";
import type { KeeperKeys } from "../keeper-keys.ts";
import type { BackupCalls, CallName } from "./backup-calls.ts";
import { BackupProcess } from "./backup-process.ts";
import { OwedChanges, type Change } from "./owed-changes.ts";
import { RememberedBackup } from "./remembered-backup.ts";

/**
 * The pause before a new attempt doubles each time. An opening that succeeds does not reset it, because a disk may open
 * and then hang at each copy. Only a new *generation* does, which is a dated copy of all teams.
 */
const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 300_000;

/** `BackupProcess` gives the same words for a hang, so a slow start that becomes one is logged only once. */
const NO_ANSWER = "does not answer";
const WITHOUT_BACKUP = "the keeper goes on without its backup";

interface WatchedBackupOptions {
  /** The keeper's own directory. */
  readonly directory: string;
  readonly backupDirectory: string | undefined;
  readonly keys: KeeperKeys;
  readonly log: Log | undefined;
  readonly wording: Wording | undefined;
}

/** In a state with an `error`, calls throw that error. */
type BackupState =
  | { readonly name: "opening"; readonly error: LatticeError }
  | { readonly name: "working" }
  | { readonly name: "refused"; readonly error: LatticeError }
  /** `why` continues "the backup …", and is in the log already. */
  | { readonly name: "stalled"; readonly error: LatticeError; readonly why: string };

type ResultOf<Name extends CallName> = Awaited<ReturnType<BackupCalls[Name]>>;

/** The phase of the keeper that uses the backup. It is independent of the backup's own state. */
type KeeperPhase =
  | { readonly name: "starting" }
  | { readonly name: "running"; readonly onRecovery: () => void }
  | { readonly name: "stopping"; readonly hasStarted: boolean };

export class WatchedBackup implements BackupFolder {
  readonly #options: WatchedBackupOptions;
  readonly #owed: OwedChanges;
  readonly #remembered: RememberedBackup;
  /** The damaged teams whose `refill` has not succeeded. They may lack files that only the backup has. */
  readonly #unrefilledTeams = new Set<string>();
  #state: BackupState;
  #keeper: KeeperPhase = { name: "starting" };
  /** The latest process, which may have ended. `open` starts the first. */
  #process!: BackupProcess;
  #retryCount = 0;
  #reopenTimer: NodeJS.Timeout | undefined;
  /** All that changes `#remembered` takes turns. */
  #remembering: Promise<unknown> = Promise.resolve();
  #isFailing = false;

  private constructor(options: WatchedBackupOptions, remembered: RememberedBackup) {
    this.#options = options;
    this.#remembered = remembered;
    this.#owed = new OwedChanges(options.directory);
    this.#state = { name: "opening", error: this.#errorOf(NO_ANSWER) };
  }

  /**
   * Resolves with undefined if there is no `backupDirectory`. Throws if that is wrong, or if the keeper would replace
   * newer data there. A remembered backup that is gone or unusable must not stop the keeper, and begins as `refused`.
   * One on a slow disk is not waited for, and begins as `stalled`.
   */
  static async open(options: WatchedBackupOptions): Promise<WatchedBackup | undefined> {
    const { directory, backupDirectory } = options;
    const remembered = new RememberedBackup(directory);
    // The backup would miss all removals, and a restore would then undo them.
    if (backupDirectory === undefined && remembered.value !== undefined) throw remembered.refusal();
    if (backupDirectory === undefined) return undefined;
    // This is saved before the backup answers, because only the first start after a restore knows the source.
    if (remembered.source !== undefined) await remembered.save(backupDirectory, remembered.source);

    const backup = new WatchedBackup(options, remembered);
    const opening = backup.#startProcess();
    const hasAnswered = await backup.#process.finishesSoon(opening).catch(async (error: unknown) => {
      const { code } = LatticeError.from(error);
      if (remembered.isAt(backupDirectory) && code !== "conflict") return true;
      await backup.close();
      throw code === "not-found" ? remembered.refusal() : error;
    });

    if (!hasAnswered) backup.#stall(NO_ANSWER);
    // An opening that was slow can still fail, and nobody waits for it then.
    opening.catch((error: unknown) => backup.#refuse(error));
    return backup;
  }

  /** Whether calls fail at once, as they do during the first opening too. */
  get isStalled(): boolean {
    return this.#state.name !== "working";
  }

  /** Whether the backup could not be opened or written, and has not been complete since. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  get isBehind(): boolean {
    return this.#owed.all().length > 0;
  }

  /**
   * The keeper has started, so `close` leaves the backup's keys. From now on, `onRecovery` is called at the end of each
   * stall.
   */
  noteStarted({ onRecovery }: { onRecovery: () => void }): void {
    this.#keeper = { name: "running", onRecovery };
  }

  /** The keeper begins to stop. No new process starts, and a disk that is merely slow is no longer waited for. */
  noteStopping(): void {
    this.#keeper = { name: "stopping", hasStarted: this.#hasKeeperStarted };
    this.#process.hurry();
  }

  /** If the keeper has never started, this removes the key files that the opening has added to the backup. */
  async close(): Promise<void> {
    // After a failed start, nobody has called this yet. A second call does no harm.
    this.noteStopping();
    // `release` unlocks the backup, and its argument says whether the key files stay. If the call fails, the lock still
    // ends with the process.
    await this.#process.call("release", this.#hasKeeperStarted).catch(() => undefined);
    this.#process.kill(new LatticeError("closed", "the keeper has stopped: try again"));
    // The keeper unlocks its directory next, so no write may be left. Their callers get the errors.
    await this.#remembering.catch(() => undefined);
    // This waits for a save that is running, and repeats one that has failed.
    await this.#owed.save();
  }

  /** Takes the directory as the backup, whether or not it has the one that the keeper remembers. */
  async beginNew(): Promise<void> {
    await this.#reopen({ isNew: true });
  }

  /** Whether the backup's copy of a team is current: the team has not been open since it was made. */
  async has(id: string): Promise<boolean> {
    return await this.#backUp("has", id);
  }

  /** Copies a team. With `sharesNothing`, it reuses no file of the earlier copy, because that one is damaged. */
  async copy(id: string, how: { readonly sharesNothing: boolean }): Promise<void> {
    this.#workingProcess();
    // Without a refill, the copy would replace files that only the backup has. `corrupt` makes the keeper repair the
    // team again. The mark can be deleted here, because that repair calls `refill`, which sets it again if it fails.
    const lacksRefill = this.#unrefilledTeams.delete(id);
    if (lacksRefill)
      throw new LatticeError("corrupt", "it was repaired without the backup, and is repaired again");
    await this.#backUp("copy", id, how);
  }

  /** Copies the operator's decisions about customers, and all that is owed. Each round of backups begins with this. */
  async copyTerms(): Promise<void> {
    // The disk may have gone or returned since the last round.
    await this.#reopen({ isNew: false });
    // All are sent even if one fails, because a removal may free the space that the others need.
    await Promise.all(this.#owed.all().map((change) => this.#deliver(change)));
    await this.#backUp("copyTerms");
  }

  async noteTeams(failed: readonly string[]): Promise<void> {
    await this.#backUp("noteTeams", failed);
  }

  /** Notes in the backup that it has all writes from before this time. */
  async noteComplete(sinceMs: number): Promise<void> {
    this.#workingProcess();
    // The keeper notes the time first, because a backup with a later one shows that the keeper has gone back.
    const isSaved = await this.#inTurn(() =>
      this.#remembered.save(this.#options.backupDirectory!, {
        ...this.#remembered.value!,
        completeMs: sinceMs,
      }),
    );
    if (isSaved) await this.#backUp("noteComplete", sinceMs);
    this.#isFailing = false;
  }

  /**
   * A stalled backup reports no damage instead of failing, so that the team's own files are still repaired. A check
   * that is cancelled already is not started either.
   */
  async check(id: string, signal: AbortSignal): Promise<string[]> {
    if (this.isStalled || signal.aborted) return [];

    // The signal cannot reach the process, so it only ends the wait.
    const stopped = Promise.withResolvers<never>();
    using _ = addAbortListener(signal, () => stopped.reject(signal.reason));
    return await Promise.race([this.#process.call("check", id), stopped.promise]);
  }

  async teams(): Promise<string[]> {
    return await this.#call("teams");
  }

  /** Gives a damaged team the files that it lacks. The team stays marked if this throws, as it does during a stall. */
  async refill(id: string): Promise<void> {
    this.#unrefilledTeams.add(id);
    await this.#workingProcess().call("refill", id);
    this.#unrefilledTeams.delete(id);
  }

  /**
   * Copies a database out of the backup, for a repair. `name` is relative to the backup. `to` is made absolute, so that
   * it does not depend on the child's working directory.
   */
  async fetch(name: string, to: string): Promise<void> {
    await this.#workingProcess().call("fetch", name, resolve(to));
  }

  /** Deletes a team from the backup and its earlier generations. */
  remove(id: string): Promise<void> {
    return this.#change(["remove", id]);
  }

  /**
   * Copies a small file that a restore must not set back, such as the list of removed members, into all generations.
   */
  spread(name: string): Promise<void> {
    return this.#change(["spread", name]);
  }

  /** When the newest generation was made, or 0 if there is none. */
  async generationMs(): Promise<number> {
    return await this.#workingProcess().call("generationMs");
  }

  async addGeneration(nowMs: number): Promise<string> {
    const generation = await this.#backUp("addGeneration", nowMs);
    // The disk has done real work, so the pause before a new process starts from its minimum again.
    this.#retryCount = 0;
    return generation;
  }

  get #hasKeeperStarted(): boolean {
    const keeper = this.#keeper;
    return keeper.name === "stopping" ? keeper.hasStarted : keeper.name === "running";
  }

  /** Throws unless the backup is `working`. Its callers are `async`, so that they reject instead. */
  #workingProcess(): BackupProcess {
    if (this.#state.name !== "working") throw this.#state.error;
    return this.#process;
  }

  /** Makes a call that belongs to a round of backups, and notes if it fails. Damage is the team's problem instead. */
  async #backUp<Name extends CallName>(
    name: Name,
    ...args: Parameters<BackupCalls[Name]>
  ): Promise<ResultOf<Name>> {
    return await this.#call(name, ...args).catch((error: unknown) => {
      this.#isFailing ||= LatticeError.from(error).code !== "corrupt";
      throw error;
    });
  }

  async #call<Name extends CallName>(
    name: Name,
    ...args: Parameters<BackupCalls[Name]>
  ): Promise<ResultOf<Name>> {
    try {
      return await this.#workingProcess().call(name, ...args);
    } catch (error) {
      throw worded(error, this.#options.wording);
    }
  }

  /** Waits for the backup only while its disk is fast. Never rejects: a change that the backup lacks is saved as owed. */
  async #change(change: Change): Promise<void> {
    this.#owed.add(change);
    try {
      if (!this.isStalled) await this.#process.finishesSoon(this.#deliver(change));
    } catch (error) {
      this.#logMissed(error);
    }
    await this.#owed.save();
  }

  #logMissed(error: unknown): void {
    // A stall has its own warning.
    if (!this.isStalled)
      this.#options.log?.("warn", "cannot write to the backup", { text: LatticeError.from(error).message });
  }

  async #deliver(change: Change): Promise<void> {
    const [call, argument] = change;
    await this.#backUp(call, argument);
    this.#owed.delete(change);
    await this.#owed.save();
  }

  /** Resolves when the new process has opened the backup. */
  #startProcess(): Promise<void> {
    this.#process = new BackupProcess((why) => this.#stall(why));
    // The next process starts only when this one is gone, so that they do not pile up on a hung disk.
    void this.#process.exited.then(() => this.#afterPause(() => this.#restart()));
    return this.#open({ isNew: false });
  }

  /** Opens the backup again with the present process. It throws at once if that does not answer. */
  async #reopen(how: { isNew: boolean }): Promise<void> {
    try {
      if (this.#state.name !== "refused") this.#workingProcess();
      await this.#open(how).catch((error: unknown) => {
        this.#refuse(error);
        throw error;
      });
    } catch (error) {
      this.#isFailing = true;
      throw error;
    }
  }

  #open({ isNew }: { isNew: boolean }): Promise<void> {
    const { directory: from, backupDirectory, keys, log, wording } = this.#options;
    const to = backupDirectory!;
    return this.#inTurn(async () => {
      const known = isNew ? undefined : this.#remembered.value;
      const { warnings, ...found } = await this.#process
        .call("open", { from, to, keys, known })
        .catch((error: unknown) => Promise.reject(worded(error, wording)));
      for (const text of warnings) log?.("warn", "warning", { text });
      await this.#remembered.save(to, found);
      this.#beginWorking();
    });
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    return (this.#remembering = this.#remembering.then(work, work));
  }

  /** Enters `refused`, and plans the next attempt. Attempts that fail for the same reason are logged only once. */
  #refuse(cause: unknown): void {
    // The end of a process has stalled the backup, and leads to its own attempt.
    if (this.#process.hasEnded) return;
    const error = diskError(cause);
    const isLogged = this.#state.name === "refused" && this.#state.error.message === error.message;
    this.#state = { name: "refused", error };
    this.#isFailing = true;
    if (!isLogged) this.#options.log?.("warn", WITHOUT_BACKUP, { text: error.message });

    clearTimeout(this.#reopenTimer);
    this.#reopenTimer = this.#afterPause(() => {
      if (this.#state.name === "refused" && this.#keeper.name !== "stopping")
        this.#open({ isNew: false }).catch((next: unknown) => this.#refuse(next));
    });
  }

  #afterPause(attempt: () => void): NodeJS.Timeout {
    const pauseMs = backOffMs(this.#retryCount, { minMs: PAUSE_MS_MIN, maxMs: PAUSE_MS_MAX });
    this.#retryCount++;
    // This also runs after `close`, so the timer must not keep the program alive.
    return setTimeout(attempt, pauseMs).unref();
  }

  #restart(): void {
    if (this.#keeper.name === "stopping") return;
    try {
      this.#startProcess().catch((error: unknown) => this.#refuse(error));
    } catch (error) {
      // The system has refused to start a process.
      this.#stall(`has no process (${LatticeError.from(error).message})`);
      this.#afterPause(() => this.#restart());
    }
  }

  /** Enters `working`, and sends the changes that the backup has missed. A keeper that stops begins no such work. */
  #beginWorking(): void {
    const { log } = this.#options;
    const keeper = this.#keeper;
    if (keeper.name === "stopping" || this.#process.hasEnded || this.#state.name === "working") return;

    if (this.#state.name !== "opening") log?.("info", "the backup answers again");
    this.#state = { name: "working" };

    for (const change of this.#owed.all())
      this.#deliver(change).catch((error: unknown) => this.#logMissed(error));
    if (keeper.name === "running") keeper.onRecovery();
  }

  /**
   * Enters `stalled`, and returns the error for all calls. Attempts that fail for the same reason are logged only once.
   */
  #stall(why: string): LatticeError {
    const isLogged = this.#state.name === "stalled" && this.#state.why === why;
    const error = this.#errorOf(why);
    this.#state = { name: "stalled", error, why };
    if (!isLogged) this.#options.log?.("warn", WITHOUT_BACKUP, { text: error.message });
    return error;
  }

  #errorOf(why: string): LatticeError {
    return new LatticeError(
      "timeout",
      `the backup in ${this.#options.backupDirectory} ${why}: check its disk or mount`,
    );
  }
}
