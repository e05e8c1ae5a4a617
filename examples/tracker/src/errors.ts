/** Shows each error that nothing has caught, such as a write that was refused. */
const box = document.getElementById("error")!;

function show(error: unknown): void {
  box.textContent = error instanceof Error ? error.message : String(error);
  box.showPopover();
}

addEventListener("error", ({ error }) => error && show(error));
addEventListener("unhandledrejection", ({ reason }) => show(reason));
