// Turns a page in a call into a client that has no signalling, and never hangs up or stops sending.
// From then on only the server can end its media. It needs call-probe.js.
/* global Audio, EventTarget, MediaStream, MediaStreamTrack, RTCDataChannel, RTCPeerConnection, RTCRtpSender, RTCRtpTransceiver, probe, setInterval, window */
probe.freeze = (hz) => {
  const ignore = () => {};
  const hang = () => new Promise(ignore);
  const receivers = probe.receivers();

  Object.assign(RTCPeerConnection.prototype, { close: ignore, removeTrack: ignore, setLocalDescription: hang, setRemoteDescription: hang });
  Object.assign(RTCRtpSender.prototype, { replaceTrack: hang, setParameters: hang });
  RTCRtpTransceiver.prototype.stop = MediaStreamTrack.prototype.stop = RTCDataChannel.prototype.close = ignore;
  Object.defineProperty(MediaStreamTrack.prototype, "enabled", { set: ignore });
  window.fetch = hang;
  window.WebSocket = class extends EventTarget {
    close() {}
  };
  for (const socket of probe.sockets) socket.close();

  // Chromium decodes only audio that an element plays, and the page may remove its own.
  const voices = receivers.map((r) => r.track).filter((track) => track.kind === "audio");
  probe.players = voices.map((track) => Object.assign(new Audio(), { autoplay: true, srcObject: new MediaStream([track]) }));

  // These are the times of the last tone, the last new frame and the last measurement.
  probe.last = { tone: 0, frame: 0, sample: 0 };
  let decoded = 0;
  setInterval(async () => {
    const frames = (await Promise.all(receivers.map(probe.decodedBy))).reduce((sum, n) => sum + n, 0);
    const now = (probe.last.sample = Date.now());
    if (voices.some((track) => probe.carries(track, hz))) probe.last.tone = now;
    if (frames > decoded) probe.last.frame = now;
    decoded = frames;
  }, 100);
}
