import { community, communityName } from "../state/community.ts";
import { Logo } from "./icon.tsx";

/** The community's logo, or else klatch's. */
export function CommunityLogo() {
  const { icons } = community.value;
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
