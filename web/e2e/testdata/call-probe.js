// Measures the media of a page, for the tests of make check-calls. It runs before the page's scripts.
/* global AnalyserNode, AudioContext, MediaDevices, MediaStream, RTCPeerConnection, TextDecoder, WebSocket, addEventListener, document, fetch, navigator, probe, setInterval, window */
(() => {
  if (!navigator.mediaDevices) return;

  // A test can reload during a call without a prompt.
  addEventListener("beforeunload", (event) => event.stopImmediatePropagation(), true);

  const connections = [];
  window.RTCPeerConnection = new Proxy(RTCPeerConnection, {
    construct(target, args) {
      connections.push(new target(...args));
      return connections.at(-1);
    },
  });

  const sockets = [];
  window.WebSocket = new Proxy(WebSocket, {
    construct(target, args) {
      const socket = new target(...args);
      sockets.push(socket);
      socket.addEventListener("message", ({ data }) => {
        const jwt = data instanceof ArrayBuffer && /eyJ[\w-]+\.[\w-]+\.[\w-]{43}/.exec(new TextDecoder().decode(data));
        if (jwt) probe.token = jwt[0];
      });
      return socket;
    },
  });

  // Audio processing would remove a steady tone as noise. Small images save CPU.
  const unprocessed = { echoCancellation: false, noiseSuppression: false, autoGainControl: false, voiceIsolation: false };
  for (const method of ["getUserMedia", "getDisplayMedia"]) {
    const capture = MediaDevices.prototype[method];
    MediaDevices.prototype[method] = function ({ audio, video, ...rest }) {
      return capture.call(this, {
        ...rest,
        audio: audio && { ...audio, ...unprocessed },
        video: video && { ...video, width: 320, height: 180, frameRate: 5 },
      });
    };
  }

  let context;
  const meters = new WeakMap();

  /** Reports whether a tone is the loudest part of a track at present. */
  function carries(track, hz) {
    context ??= new AudioContext();
    if (!meters.has(track)) {
      const source = context.createMediaStreamSource(new MediaStream([track]));
      meters.set(track, { source, analyser: source.connect(new AnalyserNode(context, { smoothingTimeConstant: 0 })) });
    }
    const { analyser } = meters.get(track);
    const decibels = new Float32Array(analyser.frequencyBinCount);
    analyser.getFloatFrequencyData(decibels);
    const peak = Math.max(...decibels);
    const peakHz = (decibels.indexOf(peak) * context.sampleRate) / analyser.fftSize;
    return track.readyState === "live" && peak > -45 && Math.abs(peakHz - hz) < 50;
  }

  const open = () => connections.filter((c) => c.signalingState !== "closed");
  const reports = () => Promise.all(open().map((c) => c.getStats()));
  const ofType = (report, type) => [...report.values()].filter((entry) => entry.type === type);

  window.probe = {
    connections,
    sockets,
    carries,
    token: "", // the last that LiveKit has sent
    fetch: fetch.bind(window),
    signalling: () => sockets.findLast((socket) => socket.url.includes("/rtc")),
    receivers: () => open().flatMap((c) => c.getReceivers()),
    decodedBy: async (receiver) => ofType(await receiver.getStats(), "inbound-rtp")[0]?.framesDecoded ?? 0,

    /** Reports whether the page plays a user's tone. */
    hears: (user, hz) =>
      [...document.querySelectorAll(`audio[data-user="${user}"]`)].some(
        (audio) => !audio.paused && !audio.muted && audio.volume > 0 && audio.srcObject?.getAudioTracks().some((track) => carries(track, hz)),
      ),

    /** Keeps the longest time without a user's tone in longestGap, in milliseconds. */
    watch(user, hz) {
      let heardAt = Date.now();
      setInterval(() => {
        probe.longestGap = Math.max(probe.longestGap ?? 0, Date.now() - heardAt);
        if (probe.hears(user, hz)) heardAt = Date.now();
      }, 50);
    },

    /** Counts the decoded frames of a user's video that the page plays. */
    async frames(user, source) {
      const video = document.querySelector(`video[data-user="${user}"][data-source="${source}"]`);
      const track = video?.videoWidth && !video.paused && video.srcObject?.getVideoTracks()[0];
      const receiver = probe.receivers().find((r) => r.track === track);
      return receiver ? probe.decodedBy(receiver) : 0;
    },

    /** Returns the remote ends of the selected candidate pairs, such as "198.51.100.1:7882/udp". */
    async route() {
      const ends = (await reports()).flatMap((report) =>
        ofType(report, "candidate-pair")
          .filter((pair) => pair.selected || report.get(pair.transportId)?.selectedCandidatePairId === pair.id)
          .map((pair) => report.get(pair.remoteCandidateId)),
      );
      return [...new Set(ends.map((end) => `${end.address}:${end.port}/${end.protocol}`))].join();
    },
  };
})();
