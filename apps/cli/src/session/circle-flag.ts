/** Implements `--circle`, which turns a command to the tables of one of the user's circles. */
import { equalBytes, LatticeError, toHex } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { storeKey } from "./store-key.ts";

export interface ChosenCircle {
  /** Starts the stored names of its tables (docs/internals/circles.md). */
  readonly prefix: string;
  /** As the methods of tables take it. */
  readonly address: { readonly name: string; readonly people: Uint8Array[] };
}

interface OwnCircle extends ChosenCircle {
  /** Its name, or the sorted names of the other people of a list. */
  readonly label: string;
  readonly idHex: string;
}

const NAMED_COUNT_MAX = 10;
const ID_LETTERS = 8;

/** `word` is the name of a circle, the other people of a list with commas between them, or the start of an id. */
export async function chooseCircle(context: Context, word: string): Promise<ChosenCircle> {
  const own = await ownCircles(context);
  const asList = word
    .split(",")
    .map((name) => name.trim())
    .sort()
    .join();
  const found = own.filter(
    ({ label, address, idHex }) =>
      label === (address.name === "" ? asList : word) ||
      (word.length >= ID_LETTERS && idHex.startsWith(word)),
  );
  if (found.length === 1) return found[0]!;

  if (found.length > 1) {
    const ids = listed(found.map(({ idHex }) => idHex.slice(0, ID_LETTERS)));
    throw new LatticeError(
      "ambiguous",
      `several circles are called "${oneLine(word)}": give one of the ids ${ids}`,
    );
  }
  const choice =
    own.length === 0
      ? "you are in none"
      : `yours are ${listed(own.map(({ label }) => `"${oneLine(label)}"`))}`;
  throw new LatticeError("not-found", `you are in no circle "${oneLine(word)}"; ${choice}`);
}

async function ownCircles(context: Context): Promise<OwnCircle[]> {
  const { signal } = context;
  const { store } = await context.client();
  const request = { store: storeKey(await context.store()) };
  const { circles } = await store.listCircles(request, { signal });
  const { peers, former } = await store.listPeers(request, { signal });
  const persons = [...peers, ...former].flatMap(({ person }) => person ?? []);

  const describe = ({ id, name, people }: daemon.Circle): OwnCircle => {
    const ids = name === "" ? people.map(({ person }) => person) : [];
    const others = ids.flatMap((each) => {
      const person = persons.find((known) => equalBytes(known.id, each));
      return person?.own === true ? [] : person?.name || toHex(each).slice(0, ID_LETTERS);
    });
    return {
      prefix: `$${Buffer.from(id).toString("base64url")}:`,
      address: { name, people: ids },
      label: name || others.sort().join(),
      idHex: toHex(id),
    };
  };
  return circles.filter(({ isInside }) => isInside).map(describe);
}

function listed(names: readonly string[]): string {
  const moreCount = names.length - NAMED_COUNT_MAX;
  return names.slice(0, NAMED_COUNT_MAX).join(", ") + (moreCount > 0 ? `, and ${moreCount} more` : "");
}
