# A SilkKV node, and every other command of the launcher. docs/operate/containers.md says how to run it.
#
#   ops/docker/build              builds the distribution here, and an image from it
#   docker build -f ops/docker/Dockerfile .
#                                 builds the distribution in a container: needs an engine only
#
# BASE_IMAGE needs bash, openssl and a Java runtime, 25.0.3 or newer.
ARG BASE_IMAGE=eclipse-temurin:25-jre
ARG BUILD_IMAGE=maven:3-eclipse-temurin-25

FROM ${BUILD_IMAGE} AS build
WORKDIR /src
COPY . .
# ops/docker/build sends a distribution instead of the sources; then there is nothing to do.
RUN test -d ops/target/dist/lib \
  || mvn -B -ntp -Dquick -Dno-release -DskipTests package

FROM ${BASE_IMAGE}
# The number is fixed, so that files in a volume have the same owner everywhere, and so that an
# orchestrator sees that it is not root.
RUN groupadd --system --gid 7400 silkkv \
  && useradd --system --uid 7400 --gid 7400 --home-dir /var/lib/silkkv --shell /usr/sbin/nologin silkkv \
  && install -d -o silkkv -g silkkv -m 0750 /var/lib/silkkv \
  && install -d -m 0755 /etc/silkkv \
  && ln -s /opt/silkkv/bin/entrypoint /usr/local/bin/silkkv
COPY --from=build /src/ops/target/dist/bin /opt/silkkv/bin
COPY --from=build /src/ops/target/dist/lib /opt/silkkv/lib
# For bench and chaos; not on the class path of a node.
COPY --from=build /src/ops/target/dist/lab /opt/silkkv/lab
# Ends the build, and not the first container, if the base image's Java is too old.
RUN /opt/silkkv/bin/silkkv --version
# Nodes start sooner from an archive of their classes, which fits this image's Java only; they start
# without it too. Before the settings below, which are not for the node that makes it.
RUN /opt/silkkv/bin/silkkv archive || true
COPY --from=build /src/ops/docker/entrypoint /src/ops/docker/silkkv-pod /opt/silkkv/bin/
COPY --from=build --chown=7400:7400 /src/ops/docker/node.yaml /etc/silkkv/node.yaml
# By this copy, the entry point knows whether another configuration is mounted.
COPY --from=build --chown=7400:7400 /src/ops/docker/node.yaml /opt/silkkv/single-node.yaml
# A directory in the volume, because the root of a file system may have lost+found in it.
ENV SILKKV_NODE_DATA_DIR=/var/lib/silkkv/data
# ops/docker/build adds the build id. "docker run IMAGE --version" always shows both.
ARG VERSION=0.7.0
LABEL org.opencontainers.image.title=SilkKV org.opencontainers.image.version=${VERSION}
USER 7400:7400
WORKDIR /var/lib/silkkv
VOLUME /var/lib/silkkv
# Clients, Raft, HTTP (/livez, /readyz, /metrics): the ports of the examples.
EXPOSE 7400 7401 7402
STOPSIGNAL SIGTERM
# A start replays the log first, at most raft.unflushed-log-bytes of each shard.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
  CMD ["/opt/silkkv/bin/silkkv-ready"]
# As process 1, the launcher stays, and passes the engine's signals on to the Java process.
ENTRYPOINT ["/opt/silkkv/bin/entrypoint"]
CMD ["node", "--config", "/etc/silkkv/node.yaml"]
