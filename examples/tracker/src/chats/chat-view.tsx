import { useFeed, useLive, useMarkRead, useTeam } from "@lattice/react";
import { Link } from "@lattice/screens";
import { app, type Chat } from "../app.ts";
import { LineForm } from "../line-form.tsx";
import { UnlockForm } from "./unlock-form.tsx";

export function ChatView({ chat }: { chat: Chat }) {
  const { messages } = chat.tables;
  const { canWrite } = useLive(useTeam(app).me);
  const { name, isPresent } = usePartner(chat);
  const access = useLive(chat.access);
  const { rows, hasNewer, showLatest, scrollRef } = useFeed(messages, { pageSize: 20 });
  useMarkRead(messages.unread());

  async function send(text: string) {
    showLatest();
    await messages.insert({ text });
    // A notice holds 1,024 bytes, and 140 code points always fit.
    const body = Array.from(text).slice(0, 140).join("");
    await chat.notify({ title: "New message", body, url: `/chats/${chat.id}`, tag: chat.id });
  }

  return (
    <article aria-label={`Chat with ${name}`}>
      <div className="row">
        <h2>{name}</h2>
        <Link to="/chats" className="button plain">
          Close
        </Link>
      </div>
      <small>Only you two can read this. The team can see when you write, and how much.</small>
      {access.state !== "open" && (
        <p role="status" className="note">
          {access.text}
        </p>
      )}
      {access.waitsFor.some(({ isPhrase, person }) => isPhrase && person.isMe) && <UnlockForm />}
      <div ref={scrollRef} className="messages" role="group" aria-label="Messages" tabIndex={0}>
        {rows.map(({ id, text, $author, $created }) => (
          <p key={id} data-row={id} className={$author.isMe ? "comment mine" : "comment"}>
            <small>
              <b>{$author.name}</b> {new Date($created).toLocaleString()}
            </small>
            {text}
          </p>
        ))}
      </div>
      {hasNewer && <button onClick={showLatest}>Jump to the latest</button>}
      {!isPresent && <small>{name} is no longer in the team.</small>}
      {canWrite && isPresent && (
        <LineForm label="New message" action="Send" draft={`message ${chat.id}`} onSubmit={send} />
      )}
    </article>
  );
}

/** Returns the other person, who may have left the team. */
export function usePartner(chat: Chat) {
  return useLive(chat.people).find(({ isMe }) => !isMe)!;
}
