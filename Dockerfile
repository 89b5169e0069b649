# One image for nodes, backups and the tutor. See docs/operating/containers.md.
ARG BASE=docker.io/library/debian:bookworm-slim

FROM docker.io/library/rust:1.100-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends libclang-dev
WORKDIR /src
COPY . .
RUN cargo build --release --locked --workspace --exclude lectern-walk --features lectern-server/jemalloc \
      --bin lectern-server --bin lectern-extract --bin lectern-monitor --bin lectern-tutor \
 && cd target/release \
 && install -D --strip -t /programs lectern-server lectern-extract lectern-monitor lectern-tutor

# To use programs that are already built, replace this stage: --build-context programs=DIR
FROM scratch AS programs
COPY --from=build /programs/ /

FROM ${BASE}
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libstdc++6 \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o 7600 -g 7600 -m 700 /data /backups /passphrase /tokens
COPY --from=programs /lectern-server /lectern-extract /lectern-monitor /lectern-tutor /usr/bin/
COPY data/ops/container/lectern-container /usr/bin/
USER 7600:7600
ENV HOME=/tmp
EXPOSE 7600
ENTRYPOINT ["lectern-container"]
