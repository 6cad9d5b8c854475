import { community, communityKnown, communityName } from "../state/community.ts";
import { Logo } from "./icon.tsx";

/** The community's logo, or else klatch's. Until it is known which, an empty space. */
export function CommunityLogo() {
  const { icons } = community.value;
  if (!communityKnown()) return <span class="logo unknown" />;
  return icons ? <img class="logo" src={icons[0]} alt="" /> : <Logo />;
}

/** The content of a `.brand`: logo and name. */
export function Brand() {
  return (
    <>
      <CommunityLogo />
      <bdi data-testid="community-name">{communityName()}</bdi>
    </>
  );
}
