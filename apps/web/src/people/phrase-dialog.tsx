/**
 * Saves the account: its phrase is shown and checked, or the user enters one that they have. A phrase without an account can be replaced.
 *
 * The phrase lives only in the state of this dialog, so the calls bypass the caches of queries and mutations.
 */
import { LatticeError, toHex } from "@lattice/model";
import { useState, type FormEvent, type ReactNode } from "react";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useAccount, useNodeStatus } from "../data/queries.ts";
import { TextField } from "../inputs/text-field.tsx";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { PhraseField, SECRET_INPUT } from "./phrase-field.tsx";
import { reloadPerson } from "./rename-person.ts";
import { isSameWord, placesToAsk } from "./typed-back.ts";
import "./people.css";

type Step =
  | { readonly kind: "explain" | "enter" }
  | { readonly kind: "show" | "check"; readonly words: readonly string[] };

interface PhraseDialogProps {
  /** The node has a phrase, and this makes its account. */
  readonly isKnown: boolean;
  readonly onClose: () => void;
}

export function PhraseDialog({ isKnown, onClose }: PhraseDialogProps): ReactNode {
  const { person } = useNodeStatus().data ?? {};
  const hasAccount = (useAccount().data?.state ?? "none") !== "none";
  const [isUnsaved] = useState(hasAccount && !isKnown);
  const [isReplacing] = useState(person?.hasPhrase === true && !hasAccount && !isKnown);
  const [name, setName] = useState(person?.name ?? "");
  const [step, setStep] = useState<Step>({ kind: isKnown ? "enter" : "explain" });
  const draw = async (): Promise<void> => {
    if (!isUnsaved && !isReplacing && (isKnown || (await hasPhraseInStores())))
      throw new LatticeError("already-exists", "your stores have a phrase: choose “I already have a phrase”");
    const { phrase } = await lattice.node[isUnsaved ? "showPhrase" : "newPhrase"]({});
    setStep({ kind: "show", words: phrase.split(" ") });
  };
  const save = async (phrase: string): Promise<void> => {
    if (name.trim() !== "") await lattice.node.renamePerson({ name: name.trim() });
    const person = isReplacing ? await lattice.node.createPerson({ phrase, force: true }) : undefined;
    const confirmed = hasAccount ? await lattice.node.confirmPhrase({ phrase }) : undefined;
    // Saving adds all stores of the node, also those that were made for this device only.
    const account = isReplacing || isUnsaved ? confirmed : await lattice.node.saveAccount({ phrase });
    await Promise.all([reloadPerson(), reloadStores()]);
    const stores = isReplacing ? "the stores that you create or join from now on" : "your stores";
    const [warning] = [...(person?.warnings ?? []), ...(account?.warnings ?? [])];
    toast({
      text: warning ? `Your recovery phrase is set. ${warning}` : `Your recovery phrase protects ${stores}.`,
    });
    onClose();
  };
  return (
    <Dialog title="Recovery phrase" onClose={onClose} isSticky={step.kind !== "explain"}>
      {step.kind === "explain" ? (
        <StepForm
          verb="Show my phrase"
          onSubmit={draw}
          other={<Button onClick={() => setStep({ kind: "enter" })}>I already have a phrase</Button>}
        >
          <Explanation isReplacing={isReplacing} />
          <TextField
            label="Your name"
            value={name}
            onChange={setName}
            help="Members see it with the name of each of your devices, such as “Ada (phone)”."
          />
        </StepForm>
      ) : step.kind === "show" ? (
        <StepForm
          key="show"
          verb="I have written it down"
          onSubmit={() => setStep({ ...step, kind: "check" })}
          other={<Button onClick={onClose}>Cancel</Button>}
        >
          <Words words={step.words} />
        </StepForm>
      ) : step.kind === "check" ? (
        <CheckWords words={step.words} onSave={save} onBack={() => setStep({ ...step, kind: "show" })} />
      ) : (
        <EnterPhrase onSave={save} onBack={() => setStep({ kind: "explain" })} />
      )}
    </Dialog>
  );
}

/** A device that was added to single stores has not heard of its person's phrase. Saving would refuse a new one. */
async function hasPhraseInStores(): Promise<boolean> {
  const { stores } = await lattice.store.list({});
  const roots = stores.filter(({ parentId, problem }) => parentId.length === 0 && problem === "");
  const lists = await Promise.all(roots.map(({ id }) => lattice.store.listPeers({ store: toHex(id) })));
  return lists.some(({ peers }) => peers.some(({ self, person }) => self && person?.hasPhrase === true));
}

function Explanation({ isReplacing }: { readonly isReplacing: boolean }): ReactNode {
  return (
    <>
      <p>
        A recovery phrase is twelve words that you keep on paper. With it, you can remove a stolen device, and
        return to your teams after you have lost all devices. It holds no data: that comes from a keeper, a
        backup or another member.
      </p>
      {isReplacing ? (
        <Notice kind="warning">
          Keep your old phrase: the stores that use it still need it. To end it there too, run “lattice
          account new-phrase --phrase”.
        </Notice>
      ) : null}
    </>
  );
}

function Words({ words }: { readonly words: readonly string[] }): ReactNode {
  const keepers = useAccount().data?.keepers ?? [];
  return (
    <>
      <p tabIndex={-1} autoFocus className="phrase-intro">
        Write these words down in this order, and keep them away from your devices. They are shown only now.
      </p>
      <ol className="phrase-words" aria-label="Your recovery phrase" translate="no">
        {words.map((word, at) => (
          <li key={at}>{word}</li>
        ))}
      </ol>
      {keepers.length === 0 ? null : (
        <p>A recovery also needs the address of a keeper, so write it down too: {keepers.join(" or ")}</p>
      )}
      <Notice kind="warning">Anyone who has these words can act as you and remove your devices.</Notice>
    </>
  );
}

interface SaveProps {
  readonly onSave: (phrase: string) => Promise<void>;
  readonly onBack: () => void;
}

function CheckWords({ words, onSave, onBack }: SaveProps & { readonly words: readonly string[] }): ReactNode {
  const [places] = useState(() => placesToAsk(words.length));
  const [typed, setTyped] = useState<Readonly<Record<number, string>>>({});
  const [wrong, setWrong] = useState<readonly number[]>([]);
  const submit = async (): Promise<void> => {
    const found = places.filter((at) => !isSameWord(typed[at] ?? "", words[at]!));
    setWrong(found);
    if (found.length === 0) await onSave(words.join(" "));
  };
  return (
    <StepForm
      verb="Use this phrase"
      onSubmit={submit}
      other={<Button onClick={onBack}>Show the words</Button>}
    >
      <p>To check your copy, type these words from it.</p>
      {places.map((at) => (
        <TextField
          key={at}
          label={`Word ${at + 1}`}
          autoFocus={at === places[0]}
          value={typed[at] ?? ""}
          onChange={(text) => {
            setTyped({ ...typed, [at]: text });
            setWrong(wrong.filter((other) => other !== at));
          }}
          mistake={wrong.includes(at) ? `This is not word ${at + 1}. Check your copy.` : undefined}
          {...SECRET_INPUT}
        />
      ))}
    </StepForm>
  );
}

function EnterPhrase({ onSave, onBack }: SaveProps): ReactNode {
  const [phrase, setPhrase] = useState("");
  return (
    <StepForm
      verb="Use this phrase"
      isReady={phrase.trim() !== ""}
      onSubmit={() => onSave(phrase)}
      other={<Button onClick={onBack}>Back</Button>}
    >
      <p>
        One phrase can protect the stores of all your devices. This step fetches no store: to get one back,
        choose <em>Join</em> in the sidebar.
      </p>
      <PhraseField value={phrase} onChange={setPhrase} autoFocus />
    </StepForm>
  );
}

interface StepFormProps {
  readonly verb: string;
  readonly isReady?: boolean;
  readonly onSubmit: () => Promise<void> | void;
  /** The button beside the main one. */
  readonly other: ReactNode;
  readonly children: ReactNode;
}

function StepForm({ verb, isReady = true, onSubmit, other, children }: StepFormProps): ReactNode {
  const [error, setError] = useState<unknown>();
  const [isBusy, setBusy] = useState(false);
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    setError(undefined);
    setBusy(true);
    void Promise.resolve(onSubmit())
      .catch(setError)
      .finally(() => setBusy(false));
  };
  return (
    <form onSubmit={submit} onInput={() => setError(undefined)}>
      {children}
      <Problem error={error} />
      <div className="form-end">
        {other}
        <Button type="submit" variant="primary" disabled={!isReady} isBusy={isBusy}>
          {verb}
        </Button>
      </div>
    </form>
  );
}
