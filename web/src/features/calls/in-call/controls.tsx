import type { ComponentProps } from "preact";
import { words } from "../../../i18n/in-call/words.ts";
import { openDialog } from "../../../ui/dialog.tsx";
import { Icon } from "../../../ui/icon.tsx";
import type { CallProps } from "./active-call.ts";
import { DeviceSettings } from "./device-settings.tsx";
import { CallIcon } from "./icons.tsx";
import { showParticipants } from "./participants.tsx";
import { pushToTalk } from "./preferences.ts";
import type { Input } from "./problems.ts";

function Control({ label, ...button }: ComponentProps<"button"> & { label: string }) {
  return <button type="button" title={label} aria-label={label} {...button} />;
}

export function Controls({ call }: CallProps) {
  const { line, expanded } = call;
  const { microphone, camera, screen_share: screen } = line.capture.turnedOn;
  const toggles = (input: Input) => ({
    "data-on": String(line.capture.turnedOn[input].value),
    disabled: !line.maySpeak.value || (input !== "microphone" && line.status.value === "connecting"),
    onClick: () => line.toggle(input),
  });
  return (
    <div class="call-controls">
      {pushToTalk.value ? (
        <TalkButton call={call} />
      ) : (
        <Control class="call-mute" data-testid="call-mute" label={microphone.value ? words.muteMe : words.unmuteMe} {...toggles("microphone")}>
          <CallIcon name={microphone.value ? "microphone" : "microphoneOff"} />
        </Control>
      )}
      <Control data-testid="call-camera" label={camera.value ? words.stopCamera : words.startCamera} {...toggles("camera")}>
        <CallIcon name={camera.value ? "camera" : "cameraOff"} />
      </Control>
      {Boolean(navigator.mediaDevices?.getDisplayMedia) && (
        <Control data-testid="call-screen" label={screen.value ? words.stopSharing : words.startSharing} {...toggles("screen_share")}>
          <CallIcon name="screen" />
        </Control>
      )}
      <Control class="call-minor" data-testid="call-people" label={words.participants} onClick={() => showParticipants(call)}>
        <Icon name="users" />
      </Control>
      <Control class="call-minor" data-testid="call-settings" label={words.callSettings} onClick={() => openDialog(<DeviceSettings call={call} />)}>
        <CallIcon name="headphones" />
      </Control>
      <Control class="call-minor" data-testid="call-expand" label={words.largeView} aria-expanded={Boolean(expanded.value)} onClick={() => (expanded.value = !expanded.value)}>
        <CallIcon name={expanded.value ? "collapse" : "expand"} />
      </Control>
      <Control class="danger" data-testid="call-leave" label={words.leaveCall} onClick={call.hangUp}>
        <CallIcon name="hangUp" />
      </Control>
    </div>
  );
}

/** keys.ts handles Space on this button, and the loss of the window's focus. */
function TalkButton({ call: { line } }: CallProps) {
  const on = line.capture.turnedOn.microphone.value;
  const release = (): void => line.turn("microphone", false);
  return (
    <Control
      class="call-talk"
      data-testid="call-talk"
      data-on={String(on)}
      label={words.holdToTalk}
      disabled={!line.maySpeak.value}
      onPointerDown={(e) => {
        if (e.button !== 0) return;
        e.currentTarget.setPointerCapture(e.pointerId);
        line.turn("microphone", true);
      }}
      onPointerUp={release}
      onPointerCancel={release}
      onContextMenu={(e) => e.preventDefault()}
    >
      <CallIcon name={on ? "microphone" : "microphoneOff"} />
      <span>{words.holdToTalk}</span>
    </Control>
  );
}
