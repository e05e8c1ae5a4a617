/** The page is a member of the store: it has its own copy, and syncs with the nodes of the team when it can. */
import {
  join,
  LatticeError,
  open,
  signOut,
  peekInvite,
  type PageMap,
  type StoreStatus,
} from "@lattice/browser";
import { report, showProblem } from "./problem.ts";
import { TodoList } from "./todo-list.ts";

const joinForm = document.querySelector<HTMLFormElement>("#join")!;
const inviteInput = joinForm.querySelector("input")!;
const addForm = document.querySelector<HTMLFormElement>("#add")!;
const textInput = addForm.querySelector("input")!;
const signOutButton = document.querySelector<HTMLButtonElement>("#sign-out")!;
const statusLine = document.querySelector("#status")!;

// Only https and localhost have service workers. Elsewhere, the status has a warning.
if ("serviceWorker" in navigator) navigator.serviceWorker.register("service-worker.js").catch(showProblem);
// A link that is opened in this tab changes only the part after "#".
addEventListener("hashchange", () => location.reload());

joinForm.onsubmit = (event) => {
  event.preventDefault();
  void start(inviteInput.value);
};
signOutButton.onclick = () => report(signOut().then(() => location.reload()));
void start(peekInvite());

async function start(invite: string | undefined): Promise<void> {
  joinForm.hidden = true;
  statusLine.textContent = invite === undefined ? "" : "Joining…";
  try {
    const todos =
      invite === undefined ? await open(localStorage.getItem("todo") ?? undefined) : await join(invite);
    // The page may have joined several lists. It shows the latest.
    localStorage.setItem("todo", todos.id);
    showProblem(undefined);
    show(todos);
  } catch (error) {
    if (LatticeError.from(error).code !== "not-found") showProblem(error);
    statusLine.textContent = "";
    inviteInput.value = invite ?? "";
    joinForm.hidden = false;
  }
}

function show(todos: PageMap): void {
  const list = new TodoList(todos, document.querySelector("ul")!);
  addForm.hidden = signOutButton.hidden = false;
  addForm.onsubmit = (event) => {
    event.preventDefault();
    report(list.add(textInput.value).then(() => addForm.reset()));
  };
  report(list.follow());
  report(followStatus(todos));
}

async function followStatus(todos: PageMap): Promise<void> {
  for await (const status of todos.watchStatus())
    statusLine.textContent = [summaryOf(status), ...status.warnings].join("\n");
}

function summaryOf({ isOnline, unconfirmedCount: count }: StoreStatus): string {
  const changes = count === 1 ? "1 change is" : `${count} changes are`;
  const safety = count === 0 ? "The team has all your changes." : `${changes} only on this device.`;
  return `${isOnline ? "Online" : "Offline"}. ${safety}`;
}
