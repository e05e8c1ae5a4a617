/**
 * Runs one commit at a time for many callers. A call joins the next commit that has not started, so calls
 * during a commit share the following one.
 */
export interface GroupCommitOptions {
  /** Makes everything durable that was written before the call. */
  readonly commit: () => Promise<void>;
  /** Calls `begin` soon. The longer it waits, the more callers share a commit. */
  readonly schedule: (begin: () => void) => void;
}

export class GroupCommit {
  readonly #options: GroupCommitOptions;
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(options: GroupCommitOptions) {
    this.#options = options;
  }

  /** Settles like the first commit that starts after this call. */
  request(): Promise<void> {
    this.#next ??= this.#afterRunning().then(() => this.#begin());
    return this.#next;
  }

  /** Resolves when no commit is running or requested. */
  async idle(): Promise<void> {
    // The callers of the commit get its error.
    await (this.#next ?? this.#running)?.catch(() => undefined);
  }

  async #afterRunning(): Promise<void> {
    // Its callers get the error.
    await this.#running?.catch(() => undefined);
    await new Promise<void>((resolve) => this.#options.schedule(resolve));
  }

  #begin(): Promise<void> {
    const commit = this.#options.commit();
    this.#running = commit;
    this.#next = undefined;
    return commit;
  }
}
