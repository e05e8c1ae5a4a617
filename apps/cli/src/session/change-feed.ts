/** Prints a *change feed*: a stream whose events have lists of changes, and a cursor that a script saves. */
import { helpOf, isRepeated, valueOf } from "@lattice/rpc/reflecting";
import { isMark, type MessageType } from "../fields/message.ts";
import { briefFieldsOf } from "../fields/names.ts";
import { resumeWord, type Resumable } from "../fields/resume-word.ts";
import { labelOf } from "../print/labels.ts";
import { renderEvent, type RenderOptions } from "../print/reply.ts";
import { formatElement } from "../print/value.ts";
import { isResumable, type StoreMethod } from "./store-methods.ts";

interface FeedEvent extends Resumable {
  readonly isReset: boolean;
  readonly more: boolean;
}

export function isChangeFeed(method: StoreMethod): boolean {
  const names = new Set(method.reply.fields.map(({ name }) => name));
  return isResumable(method) && names.has("is_reset") && names.has("more");
}

/** Each item gets a line that starts with the name of its list. The cursor follows the last event of a step. */
export function feedLines(type: MessageType, event: object, options: RenderOptions): string[] {
  const { isReset, more } = event as FeedEvent;
  const items = type.fields.filter(isRepeated).flatMap((field) =>
    (valueOf(event, field) as unknown[]).map((item) => {
      const text =
        field.kind === "message"
          ? renderEvent(
              { fields: (options.verbose ? undefined : briefFieldsOf(field)) ?? field.T().fields },
              item as object,
              options,
            )
          : formatElement(field, item, { ...options, inline: true });
      return `${labelOf(field).padEnd(7)}  ${text}`;
    }),
  );
  return [
    ...(isReset ? ["reset    the past has changed, so everything follows again"] : []),
    ...items,
    ...(more ? [] : [resumeLine(event as FeedEvent)]),
  ];
}

/** The help of each bool that is true, if it has one. */
export function feedWarnings(type: MessageType, event: object): string[] {
  const marks = type.fields.filter((field) => isMark(field) && valueOf(event, field) === true);
  return marks.map(helpOf).filter((help) => help !== "");
}

export function resumeLine(event: Resumable): string {
  return `resume   ${resumeWord(event)}`;
}
