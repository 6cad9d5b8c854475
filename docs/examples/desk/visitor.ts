// Runs in the visitor's browser. It asks for a ticket when they first open the chat, or follow the link at the end of a closed one.

const chat = document.querySelector("klatch-chat")!;

async function openTicket(): Promise<void> {
  const response = await fetch("/ticket", { method: "POST" }).catch(() => undefined);
  if (!response?.ok) return void setTimeout(openTicket, 3000);
  chat.setAttribute("room", await response.text());
  chat.setAttribute("token-url", "/token");
}

const openFirstTicket = () => chat.hasAttribute("expanded") && !chat.getAttribute("room") && openTicket();
chat.addEventListener("expandedchange", openFirstTicket);
void openFirstTicket(); // keep-open may have opened the panel already

chat.addEventListener("navigate", (e) => {
  if ((e as CustomEvent<{ href: string }>).detail.href !== "/?new-ticket") return;
  e.preventDefault();
  void openTicket().then(() => chat.toggleAttribute("expanded", true)); // on a phone, a link closes the panel
});
