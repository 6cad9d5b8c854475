# klatch alone in an image: one static program, the roots of TLS, no shell, no root.
#   docker build --build-arg VERSION=$(git describe --tags --always) -t klatch .
#   docker run -p 8080:8080 -v klatch:/var/lib/klatch klatch
# See docs/run/containers.md.
FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG VERSION=
RUN CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X github.com/klatch-chat/klatch/internal/lib/version.linked=$VERSION" -o /klatch ./cli/klatch
RUN cli/packaging/notices.sh >/NOTICES
RUN install -d -m 0700 /data

FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /klatch /klatch
COPY --from=build /src/LICENSE /NOTICES /usr/share/doc/klatch/
COPY --from=build --chown=65532:65532 /data /var/lib/klatch
USER 65532:65532
# It listens on $PORT, or else on 8080, unless --addr or KLATCH_ADDR is set.
ENV KLATCH_ADDR_FROM_PORT=on KLATCH_DATA=/var/lib/klatch
VOLUME /var/lib/klatch
EXPOSE 8080 7946 7946/udp
HEALTHCHECK --interval=30s --timeout=5s --start-period=60s CMD ["/klatch", "health"]
ENTRYPOINT ["/klatch"]
CMD ["serve"]
