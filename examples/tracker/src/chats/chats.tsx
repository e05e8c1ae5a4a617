import { useLive, usePresence, useSnapshot, useTeam } from "@lattice/react";
import { Avatar, Link } from "@lattice/screens";
import { Suspense, useCallback, useSyncExternalStore } from "react";
import { app, type Chat } from "../app.ts";
import { ChatView, usePartner } from "./chat-view.tsx";

/** Lists the chats that have messages, and then one for each other member. Nobody has to create a chat. */
export function Chats({ openId }: { openId: string | undefined }) {
  const team = useTeam(app);
  const others = useLive(team.members)
    .filter(({ isMe }) => !isMe)
    .toSorted((a, b) => a.name.localeCompare(b.name));
  const chats = [...new Set([...useLive(team.circles), ...others.map((other) => team.circleWith([other]))])];
  const open = chats.find(({ id }) => id === openId);
  usePresence(team, {});
  return (
    <div className="panes chats">
      <section aria-label="Chats">
        <h2>Chats</h2>
        {chats.length === 0 && <p>Invite somebody to chat with.</p>}
        {chats.map((chat) => (
          <ChatLink key={chat.id} chat={chat} isOpen={chat === open} />
        ))}
      </section>
      <Suspense>{open && <ChatView key={open.id} chat={open} />}</Suspense>
    </div>
  );
}

function ChatLink({ chat, isOpen }: { chat: Chat; isOpen: boolean }) {
  const { name } = usePartner(chat);
  const { total } = useSnapshot(chat.tables.messages.unread()).value;
  return (
    <Link to={`/chats/${chat.id}`} className="button row" aria-current={isOpen}>
      <Avatar name={name} /> {name} <Badge count={total} />
    </Link>
  );
}

/** Each chat counts for itself, so this adds them up. */
export function AllUnread() {
  const chats = useSnapshot(useTeam(app).circles).value;
  const subscribe = useCallback(
    (onChange: () => void) => {
      const stops = chats.map(({ tables }) => tables.messages.unread().subscribe(onChange));
      return () => stops.forEach((stop) => stop());
    },
    [chats],
  );
  const count = useSyncExternalStore(subscribe, () =>
    chats.reduce((sum, { tables }) => sum + tables.messages.unread().getSnapshot().value.total, 0),
  );
  return <Badge count={count} />;
}

function Badge({ count }: { count: number }) {
  return count > 0 && <span className="label">{count} new</span>;
}
