export interface WrapperSettings {
  /** The real docker client: a path, or a name on PATH. */
  readonly client: string;
  /** The engine's socket, for agents that do not pass one to the client. */
  readonly socket: string | undefined;
  /** Whether to imitate `docker version` of a client before 1.8, which the oldest agents require. */
  readonly oldVersion: boolean;
  /** The nameserver of tasks in HOST and BRIDGE mode that name none of their own. */
  readonly resolver?: string | undefined;
}

/**
 * Generates the script that an agent and its executors run instead of the docker client. It makes any engine look like
 * those that Mesos was written for. Sources: apache/mesos src/docker/docker.cpp and src/slave/containerizer/docker.cpp,
 * moby/moby api/docs/CHANGELOG.md.
 */
export function wrapperScript({ client, socket, oldVersion, resolver }: WrapperSettings): string {
  return [
    "#!/bin/sh",
    `client=${client}`,
    ...(socket === undefined ? [] : [`export DOCKER_HOST=unix://${socket}`]),
    ...(oldVersion ? ['[ "$1" != version ] || exec echo "Client version: 1.7.1"'] : []),
    hostOption,
    ...(resolver === undefined ? [] : [`resolver=${resolver}`, dnsOption]),
    body,
  ].join("\n");
}

const hostOption = String.raw`if [ "$1" = -H ]; then
  export DOCKER_HOST="$2"
  shift 2
fi`;

const dnsOption = String.raw`if [ "$1" = run ]; then
  dns= previous=
  for argument; do
    [ "$previous" != --net ] || argument=--net=$argument
    case $argument in
    --dns | --dns=*) dns= && break ;;
    --net=host | --net=bridge) dns=--dns=$resolver ;;
    --net=* | --network=*) dns= ;;
    esac
    previous=$argument
  done
  shift
  set -- run $dns "$@"
fi`;

const body = String.raw`[ "$1" != --version ] || exec "$client" "$@"

# An engine that refuses the client's API version names the nearest one that it accepts. It is asked every time, because
# the engine may be upgraded while the agent exists.
accepted=$("$client" version </dev/null 2>&1 | sed -n 's/.*M[a-z]*mum supported API version is \(1\.[0-9]*\).*/\1/p')
[ -z "$accepted" ] || export DOCKER_API_VERSION="$accepted"

# The client prints JSON with one key per line, so the indentation gives a key's depth.
has() { printf '%s\n' "$answer" | grep -q "^ \{$1\}$2"; }
edited() { printf '%s\n' "$answer" | sed "$@"; }

case $1 in
ps)
  # Mesos inspects every container whose name starts with "mesos-", exits if that fails, and may remove it as an orphan.
  # Its own containers are named mesos-[AGENT.]UUID[.executor].
  exec "$client" "$@" --filter 'name=^/?mesos-([^.]+[.])?[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}([.]executor)?$'
  ;;
inspect)
  answer=$("$client" "$@") || exit
  if has 8 '"RepoTags"'; then
    # Mesos requires these two fields of an image, but does not use their values.
    has 8 '"ContainerConfig"' || answer=$(edited 's/^ \{8\}"RepoTags"/"ContainerConfig": null, &/')
    edited 's/"ContainerConfig": null/"ContainerConfig": {"Entrypoint": null, "Env": null}/'
  elif has 12 '"IPAddress"'; then
    printf '%s\n' "$answer"
  else
    # Engine 29 omits this copy of the address on the default network, even for old API versions if it would be empty.
    address=$(edited -n '/^ \{16\}"bridge": {/,/^ \{16\}}/s/^ \{20\}"IPAddress": "\([0-9.]*\)".*/\1/p')
    edited 's/^ \{8\}"NetworkSettings": {$/& "IPAddress": "'"$address"'",/'
  fi
  ;;
run)
  # With docker_mesos_image, the executor runs in a container that lacks this script. It gets the API version instead.
  options=
  shift
  for argument; do
    shift
    if [ "$argument" = "--docker=$0" ]; then
      argument=--docker=$client
      [ -z "$accepted" ] || options=--env=DOCKER_API_VERSION=$accepted
    fi
    set -- "$@" "$argument"
  done
  exec "$client" run $options "$@"
  ;;
*)
  exec "$client" "$@"
  ;;
esac
`;
