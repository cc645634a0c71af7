# This image contains only Node, because the relay program (engine/relay/program.ts) is passed on the command line.
ARG BASE
FROM ${BASE}
# The official Node image has an entrypoint.
ENTRYPOINT []
