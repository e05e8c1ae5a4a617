/** What happens to the disk and the clock of a site. */
import { latestAccepted, rebuildStore } from "@lattice/kernel";
import { equalBytes, hlcFromMs, type IntentionId } from "@lattice/model";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import { Violation } from "../../violation.ts";
import type { Turn } from "../cast.ts";
import { checkChild } from "../checks/data.ts";
import { WINDOW_MS } from "../kernel-plan.ts";
import type { Backup } from "../site.ts";
import { CHECKPOINTING } from "./checkpointing.ts";
import { follow, offer, syncRoots, trickle } from "./exchange.ts";
import { putSome, seatOneOf, writersAt } from "./writing.ts";

const AHEAD_MS = HOUR_MS;

export const MISHAPS = {
  restart,
  backUp,
  fork,
  overflow,
  rebuild,
  redate,
  restore: (turn: Turn) => turn.site.backup && replaceDisk(turn, turn.site.backup),
  loseDisk: (turn: Turn) => replaceDisk(turn, { image: new Map(), had: new Map(), device: turn.site.device }),
};

async function restart({ cast, site }: Turn): Promise<void> {
  cast.tell(site, "restarts");
  site.crash({ machine: false });
  await site.start();
}

async function backUp({ cast, site }: Turn): Promise<void> {
  cast.tell(site, "copies its disk");
  site.crash({ machine: false });
  site.backup = { image: site.disk.image(), had: new Map(site.had), device: site.device };
  await site.start();
}

/** Its devices go on, and do not wait for their own later writes. An empty disk gets the first members again. */
async function replaceDisk({ cast, site }: Turn, { image, had, device }: Backup): Promise<void> {
  cast.tell(site, image.size > 0 ? "restores its backup" : "loses its disk");
  cast.count("disks replaced");
  site.crash({ machine: true });
  site.disk.restore(image);
  Object.assign(site, { had: new Map(had), device, hasLostDisk: true });
  await site.start();
  if (image.size === 0) await site.root.ingest(cast.founding);
}

/** A device writes, perhaps tells another site, and then goes on without those writes. The backup has them. */
async function fork(turn: Turn): Promise<void> {
  const { cast, site, other, random } = turn;
  await seatOneOf(turn, writersAt(cast, site));
  await putSome(turn);
  await backUp(turn);
  const before = site.backup!;
  await putSome(turn);
  if (random.chance(0.5)) await trickle({ ...turn, site: other, other: site }, "child");
  await checkChild(cast, site, 0);
  const branch = cast.chronicle.logOf(site.child);
  await backUp(turn);
  await replaceDisk(turn, before);
  await putSome(turn);
  if (random.chance(0.7) || !cast.plan.hasWindow) return;
  // The lost writes come back when the later ones are old enough for a checkpoint.
  await checkChild(cast, site, 0);
  await cast.pause(WINDOW_MS + 1);
  await offer(turn, branch);
  await CHECKPOINTING.prune(turn);
}

/** Leaves the site as if its buffer had been full when the floating writes arrived. */
function overflow({ cast, site }: Turn): void {
  const { log, logRows, replica } = site.child;
  const ids = Array.from(logRows.table("floating").range(), ([id]) => id as IntentionId);
  cast.tell(site, `drops ${ids.length} floating writes`);
  log.write((writer) => ids.forEach((id) => replica.floating.remove((name) => writer.table(name), id)));
}

/** Rule 4. */
async function rebuild({ cast, site, random }: Turn): Promise<void> {
  const { clock, root, child } = site;
  cast.tell(site, "rebuilds both stores");
  cast.count("rebuilds");
  await site.settle();
  const digests = [child, root].map(({ state }) => state!.digest());
  for (const store of [child, root]) {
    const live = { store, close: () => store.close() };
    const { lost } = await rebuildStore(store.place!, random, {
      live,
      type: store.type,
      roles: store.outerRoles,
      clock,
    });
    if (lost.length > 0) throw new Violation("rebuild", `${site.name} loses ${lost.join()} in a rebuild`);
  }
  await site.start();
  if ([site.child, site.root].some(({ state }, at) => !equalBytes(digests[at]!, state!.digest())))
    throw new Violation("rebuild", `${site.name} has another state after a rebuild`);
}

/** A device writes with a clock that is ahead, perhaps tries to switch, and then corrects the clock and those writes. */
async function redate(turn: Turn): Promise<void> {
  const { cast, site, other, random } = turn;
  await syncRoots(site, other);
  await seatOneOf(turn, writersAt(cast, site));
  cast.tell(site, "has a clock that is an hour ahead");
  site.clockError.jump(AHEAD_MS);
  const { head } = site.child.log;
  await putSome(turn);
  if (random.chance(0.5) && site.child.log.head !== head) await follow(turn);
  site.clockError.correct();
  const { root, child, clock, hlc } = site;
  const after = latestAccepted(clock.now());
  const writes = cast.chronicle.logOf(child);
  const newestOf = ({ log }: typeof root): bigint => log.head.maxTimestamp;
  await child.history.unsent.redate({ after, shift: newestOf(child) - hlcFromMs(clock.now()) });
  cast.tell(site, "corrects its clock");
  if (newestOf(child) > after)
    throw new Violation("redating", `${site.name} cannot redate its unsent writes`);
  hlc.reset(newestOf(child) > newestOf(root) ? newestOf(child) : newestOf(root));
  for (const [at, each] of writes.entries()) {
    if (each.intention.timestamp <= after) continue;
    const { signed, plain } = site.ownWriteAt(at + 2);
    cast.chronicle.redate(each, signed, plain);
    cast.count("writes redated");
  }
}
