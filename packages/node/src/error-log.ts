/** Takes the errors of work that nobody waits for: `work.catch(logged("save receipts"))`. */
import { LatticeError, type Log } from "@lattice/model";

export type Logged = (task: string) => (error: unknown) => undefined;

/**
 * Only a bug or damage is a warning. Other errors are part of normal life, such as a store that has closed meanwhile. They
 * either have an event of their own, or the task is repeated.
 */
export function errorLog(log: Log | undefined): Logged {
  return (task) => (error) => {
    const { code, message } = LatticeError.from(error);
    const level = code === "internal" || code === "corrupt" ? "warn" : "debug";
    log?.(level, "a background task failed", { task, code, text: message });
  };
}
