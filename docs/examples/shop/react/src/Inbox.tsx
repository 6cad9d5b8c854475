import { chat, clock, useStore } from "./chat.ts";

export function Inbox({ selected, onSelect }: { selected: string; onSelect: (room: string) => void }) {
  const { entries, hasMore, error } = useStore(chat.inbox);
  return (
    <nav aria-label="Inbox">
      {entries.map(({ id, title, partner, last_message: last, active_at, unread }) => (
        <button key={id} className="entry" aria-current={id === selected} onClick={() => onSelect(id)}>
          <span className="icon" aria-hidden>{title?.[0]}</span>
          <b>{title}</b>
          <time>{clock(active_at)}</time>
          <small>{partner?.display_name}</small>
          <span className="preview">{last?.attachments ? "Photo" : last?.body}</span>
          {unread > 0 && <span className="unread">{unread}</span>}
        </button>
      ))}
      {hasMore && <button className="link" onClick={chat.inbox.loadMore}>More conversations</button>}
      {error && <p role="alert">{error.message}</p>}
    </nav>
  );
}
