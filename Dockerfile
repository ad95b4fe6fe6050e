# The command line and the server in one static binary:
#
#   docker build -t pawl . && docker run -v pawl:/data pawl
#
# Other containers reach it through the volume, as pawl:/data. To listen beyond the container give
# it a token: -e PAWL_TOKEN=... -p 7070:7070 pawl serve --data /data --listen 0.0.0.0:7070
FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags="-s -w" -o /root-of-image/usr/bin/pawl ./cmd/pawl
RUN mkdir -p /root-of-image/data /root-of-image/tmp && chown -R 65532:65532 /root-of-image/data && chmod 700 /root-of-image/data && chmod 1777 /root-of-image/tmp

FROM scratch
COPY --from=build /root-of-image /
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
USER 65532:65532
VOLUME /data
ENV PAWL_ENGINE=/data
HEALTHCHECK --interval=10s --timeout=5s CMD ["/usr/bin/pawl", "ps"]
ENTRYPOINT ["/usr/bin/pawl"]
CMD ["serve", "--data", "/data"]
