# From the root of a checkout:  docker build -f deploy/Dockerfile -t kvorum .
# The manual is docs/operations/docker.md.
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
COPY test/runtimes/package.json test/runtimes/
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
# The image gets the files of the package, with the dependencies of the lock file. TypeScript survives the
# pruning, because a dependency names it as an optional peer.
RUN npm pack --silent \
  && tar -xzf kvorum-*.tgz --no-same-owner \
  && npm prune --omit=dev --ignore-scripts --no-audit --no-fund \
  && rm -rf node_modules/typescript node_modules/@typescript node_modules/.bin \
  && mv node_modules deploy/health-check.mjs package/ \
  && chmod -R u=rwX,go=rX package

FROM ${NODE_IMAGE}
COPY --from=build /src/package /opt/kvorum
RUN ln -s /opt/kvorum/bin/kvorum.js /usr/local/bin/kvorum \
  && install -d -o 1000 -g 1000 -m 700 /var/lib/kvorum /var/lib/kvorum-marker
# A number, so that Kubernetes can verify that it is not root.
USER 1000:1000
# Fails the build, instead of the first start, where LevelDB has no prebuilt binary: Alpine on arm64.
RUN node -e "require('/opt/kvorum/node_modules/classic-level')"
# By default glibc keeps freed memory in an arena for each thread, which counts against the memory limit.
ENV MALLOC_ARENA_MAX=2
# Instead of VOLUME, whose unnamed volume the next container would not get: that one would begin an empty cluster.
ENV KVORUM_REQUIRE_VOLUME=true
EXPOSE 4512 4513 4514
# Not /readyz: Swarm replaces an unhealthy container, and without a quorum no node is ready.
HEALTHCHECK --interval=10s --timeout=5s --start-period=10m CMD ["node", "/opt/kvorum/health-check.mjs", "/livez"]
# No shell in between, so that Node.js receives SIGTERM and a leader hands over before it exits.
ENTRYPOINT ["kvorum"]
CMD ["start"]
