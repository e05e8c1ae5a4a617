/**
 * The channel between the tabs of a site. It notices lost calls and answers: Chromium drops all messages for a tab that
 * is paused at a breakpoint.
 *
 * Each message says how many calls and answers its sender has posted before. Pings do too, so a loss shows within a
 * second even if nothing else follows.
 */
import type { Counted, Message } from "./message.ts";

export class CountedChannel {
  readonly #tab: string;
  readonly #channel: BroadcastChannel;
  readonly #heardCountBySender = new Map<string, number>();
  #sentCount = 0;

  constructor(
    name: string,
    tab: string,
    receive: (message: Message & Counted, isAfterLoss: boolean) => void,
  ) {
    this.#tab = tab;
    this.#channel = new BroadcastChannel(name);
    this.#channel.onmessage = ({ data }: MessageEvent<Message & Counted>) => receive(data, this.#note(data));
  }

  post(message: Message): void {
    this.#channel.postMessage({
      ...message,
      sender: this.#tab,
      sentCount: this.#sentCount,
    } satisfies Counted);
    this.#sentCount += countOf(message);
  }

  close(): void {
    this.#channel.close();
  }

  /** Returns whether something of this sender is missing before the message. */
  #note(message: Message & Counted): boolean {
    const { sender, sentCount } = message;
    const heardCount = this.#heardCountBySender.get(sender) ?? sentCount;
    this.#heardCountBySender.set(sender, sentCount + countOf(message));
    return heardCount < sentCount;
  }
}

/** The messages of the election do not count, because the next ping makes up for them. */
function countOf(message: Message): number {
  return "id" in message ? 1 : 0;
}
