import type { Invitation, InvitationList, MadeInvitation, NewInvitation } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { community } from "../../state/community.ts";
import { inviteLink } from "../../state/route.ts";
import { briefTime, pastTime } from "../../text/time.ts";
import { ask, change, confirmed, get, reveal, type Action } from "./actions.tsx";
import { day, durations, number } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, pageOf, type Row } from "./list.tsx";

const load = async (_: string, after: string) => pageOf((await get<InvitationList>("/admin/invites")).items, after);

export function Invitations() {
  return (
    <>
      <Heading title={words.sections.invitations} text={words.registration[community.value.registration ?? "invite"]} add={invite()} />
      <List load={load} row={row} empty={words.noInvitations} />
    </>
  );
}

function row(i: Invitation): Row {
  const ended = i.revoked ? words.revoked : i.used ? words.used : Date.parse(i.expires_at) < Date.now() && words.expired;
  const title = i.note || words.invitation;
  return {
    key: i.id,
    sign: <Tile name="invitations" />,
    title,
    tags: [ended ? [ended] : [words.active, "good"], i.admin && [words.administrator]],
    details: [words.usedOf(number(i.taken ?? Number(i.used)), number(i.uses ?? 1)), words.created(pastTime(i.created_at)), !ended && words.expires(pastTime(i.expires_at))],
    buttons: [!ended && confirmed(words.revoke, words.revokeAsk(title), words.revokeInvitationText, () => change("DELETE", `/admin/invites/${i.id}`))],
  };
}

/** Creates an invitation, and returns its link with a note on when it expires. */
export async function createInvitation(wanted: NewInvitation): Promise<{ link: string; until: string }> {
  const { code, invite, expires_at } = await change<MadeInvitation>("POST", "/admin/invites", wanted);
  return { link: inviteLink(code ?? invite), until: words.expires(briefTime(expires_at)) };
}

export const invite = (): Action => ({ label: words.invite, run: askInvitation });

function askInvitation(): void {
  ask({
    title: words.invite,
    fields: [
      { name: "note", label: words.note },
      { name: "uses", label: words.uses, options: [1, 5, 25, 100, 1000].map((n) => [String(n), number(n)]) },
      { name: "expires_in_s", label: words.expiresAfter, value: String(7 * day), options: durations(3600, day, 7 * day, 30 * day) },
      { name: "admin", label: words.inviteAdmin, type: "checkbox", hint: words.inviteAdminHint },
    ],
    submit: words.createLink,
    then: async (v) => {
      const { link, until } = await createInvitation({ note: v["note"]!, uses: Number(v["uses"]), expires_in_s: Number(v["expires_in_s"]), admin: v["admin"] === "true" });
      reveal(words.invite, words.invitationLink, link, until);
    },
  });
}
