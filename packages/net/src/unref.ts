/** Lets a process end although the timer runs. In a browser, a timer is a number. */
export function unref(timer: NodeJS.Timeout): NodeJS.Timeout {
  return typeof timer === "object" ? timer.unref() : timer;
}
