// The table of the environment variables that the product reads, apart from those of start options, which come from
// operator/options.ts. scripts/test/docs.test.ts fails for an AZIMUTH_* variable that is read but not declared, or
// declared but not read.

export interface VariableSection {
  readonly title: string;
  readonly introduction?: string;
  /** Whether the section is on the page for maintainers. */
  readonly isInternal?: true;
  /** The description of each variable, by name. Variables with the same description share a row. */
  readonly variables: Readonly<Record<string, string>>;
}

export const variableSections: readonly VariableSection[] = [
  {
    title: "Commands",
    variables: {
      AZIMUTH_CONSOLE: "The console of a remote cluster, used when neither --console nor --data is given.",
      AWS_ENDPOINT_URL_DYNAMODB:
        "The endpoint of a remote cluster, for commands that act as a client, such as `import` and `drill run`.",
      AWS_ACCESS_KEY_ID: "The access key for that endpoint.",
      AWS_SECRET_ACCESS_KEY: "The access key for that endpoint.",
      AWS_REGION: "The region of that endpoint, and of the temporary clusters of `explore`. Default: us-east-1.",
      AWS_DEFAULT_REGION: "The region for `explore` if `AWS_REGION` is not set.",
      AZIMUTH_TO_ACCESS_KEY_ID: "The access key for the endpoint of `replicate --to URL`.",
      AZIMUTH_TO_SECRET_ACCESS_KEY: "The access key for the endpoint of `replicate --to URL`.",
      AZIMUTH_TO_REGION: "The region of that endpoint. Default: us-east-1.",
      AZIMUTH_ALLOW_AWS: "`1` has the effect of --allow-aws, also on test helpers. See docs/reference/aws-guard.md.",
      AZIMUTH_ALLOW_HOSTS:
        "The hosts that a guarded program may reach, separated by commas: those of AWS, such as a CodeArtifact " +
        "registry, and outside hosts in a search or a service drill. `*` allows all outside hosts, but not AWS. " +
        "Your credentials stay hidden.",
      AZIMUTH_MOTO: "`0` leaves the DynamoDB calls of a moto mock in moto, instead of sending them to the cluster.",
      NO_COLOR: "Any non-empty value turns off colour on a terminal, as does `TERM=dumb`.",
      TMPDIR: "The folder for temporary clusters, temporary files and Unix sockets.",
    },
  },
  {
    title: "Security and storage",
    introduction:
      "Set these for `azimuth start`, whose processes inherit them, or for a process that you start by " +
      "hand. They are not remembered. See docs/guides/security.md and docs/guides/recovery.md.",
    variables: {
      AZIMUTH_LOGIN:
        "`NAME:PASSWORD` that the console requires of every caller. Commands send it to a remote " +
        "console whose URL has no login.",
      AZIMUTH_ALLOW_USERS:
        "The IDs of other users of the machine who count as the cluster's owner, separated by commas. " +
        "`run`, `explore` and drills read it too.",
      AZIMUTH_GUEST_LOGIN: "`NAME:PASSWORD` of the console's guest login. See docs/guides/game-day.md.",
      AZIMUTH_ROOT_ACCESS_KEY_ID: "The root access key, instead of a generated one. See docs/guides/security.md.",
      AZIMUTH_ROOT_SECRET_ACCESS_KEY: "The root access key, instead of a generated one. See docs/guides/security.md.",
      AZIMUTH_TLS_CERT: "The absolute paths of your PEM certificate and key for the endpoint and the console.",
      AZIMUTH_TLS_KEY: "The absolute paths of your PEM certificate and key for the endpoint and the console.",
      AZIMUTH_HTTP_NAMES: "More host names of the endpoint, the console and the admin ports, separated by commas.",
      AZIMUTH_PLAIN_PEERS: "`1` turns off TLS between nodes and routers.",
      AZIMUTH_TCP_PEERS: "`1` makes processes on one machine use TCP instead of Unix sockets.",
      AZIMUTH_S3_ACCESS_KEY_ID: "The credentials for --s3-endpoint.",
      AZIMUTH_S3_SECRET_ACCESS_KEY: "The credentials for --s3-endpoint.",
      AZIMUTH_S3_SESSION_TOKEN: "Their session token, if any.",
      AZIMUTH_S3_REGION: "The region of that endpoint. Default: us-east-1.",
      AZIMUTH_NODE_DEAD_AFTER_MS: "The time for which a node may be unreachable before its replicas are replaced.",
    },
  },
  {
    title: "Tracing",
    introduction: "Routers and nodes read these when they start. See docs/guides/console.md.",
    variables: {
      OTEL_EXPORTER_OTLP_ENDPOINT: "The OTLP receiver to which spans are exported, such as `http://127.0.0.1:4318`.",
      OTEL_EXPORTER_OTLP_PROTOCOL: "`http/protobuf` (default) or `http/json`.",
      OTEL_TRACES_SAMPLER:
        "The traces to export, such as `always_off` or `traceidratio`. `always_on` traces every " +
        "request at any load.",
    },
  },
  {
    title: "Containers",
    introduction:
      "`docker-compose.yml` reads these, and passes on some of the [start options](options.md). " +
      "The single container reads AZIMUTH_NO_AUTH and AZIMUTH_LOGIN. See docs/guides/running.md.",
    variables: {
      AZIMUTH_PORT: "The published port of the endpoint. Default: 8000.",
      AZIMUTH_CONSOLE_PORT: "The published port of the console. Default: 8080.",
      AZIMUTH_PUBLISHED_CONSOLE: "The console's address that the endpoint prints at its start. The file sets it.",
      AZIMUTH_SHARED_ADDRESS: "The IP address on which `deploy/compose.shared.yml` also publishes both ports.",
      AZIMUTH_SHOP_PORT: "The published port of the example shop. Default: 8081.",
      AZIMUTH_INITIAL_ACCESS_KEY_ID: "The root access key of a new cluster. An existing one keeps its own.",
      AZIMUTH_INITIAL_SECRET_ACCESS_KEY: "The root access key of a new cluster. An existing one keeps its own.",
    },
  },
  {
    title: "Processes started by hand",
    isInternal: true,
    introduction:
      "Every flag of a storage node, a router and the console has a variable: --log-file is " +
      "AZIMUTH_LOG_FILE. The flag takes precedence. `azimuth start` sets these itself.",
    variables: {
      AZIMUTH_NAME: "The name of the node or router, such as `node-1`.",
      AZIMUTH_ZONE: "Its availability zone, such as `az-1`.",
      AZIMUTH_CLUSTER: "The name of the cluster. Default: azimuth.",
      AZIMUTH_INSTANCE: "The identity of a local cluster. Processes connect only to peers that have the same one.",
      AZIMUTH_MEMBERS: "The storage nodes, as `NAME=ZONE=HOST:PORT,…`. The console takes their admin addresses.",
      AZIMUTH_LISTEN: "The address to listen on: for peers (node), clients (router) or browsers (console).",
      AZIMUTH_ADVERTISE: "The address at which peers reach a node, if it is not the listen address.",
      AZIMUTH_ENDPOINT: "The URL at which clients reach a router.",
      AZIMUTH_HTTP: "The admin address of a node or router, which serves status and metrics.",
      AZIMUTH_DATA: "The data directory of a node.",
      AZIMUTH_LOG_FILE: "A file that also receives the log.",
      AZIMUTH_TLS: "The folder of the cluster's certificate authority, which turns on mutual TLS.",
      AZIMUTH_STRICT_TLS: "The same folder, and every admin route requires a client certificate.",
      AZIMUTH_NO_LOGIN: "`1` keeps a console or a host agent from generating a login, so that it serves every caller.",
      AZIMUTH_KEY_FILE: "The file with the key for encryption at rest.",
      AZIMUTH_KEY_REFERENCE: "A file that holds the path of the key file once the cluster is encrypted.",
      AZIMUTH_REJOIN: "`1` lets a node that was removed delete its data and join again. See docs/internals/probes.md.",
      AZIMUTH_CUT_FROM: "The processes from which a node or router is partitioned when it starts.",
      AZIMUTH_KNOWN_NODES: "A file in which a router remembers the nodes that its members lack.",
      AZIMUTH_OUTPUT_FILE: "The log file that a process's output goes to, and that the process rotates.",
      AZIMUTH_STARTING_FILE: "A file whose existence keeps the client ports of a router or the gateway closed.",
      AZIMUTH_RECORD: "`off` is the same as AZIMUTH_NO_RECORD.",
      AZIMUTH_ROUTERS: "The routers that the console shows, as `NAME=ZONE=HOST:PORT,…` with their admin addresses.",
      AZIMUTH_AGENTS: "The host agents that the console controls, as `HOST:PORT,…`.",
      AZIMUTH_BALANCER: "The URL at which the console reaches the load balancer of the routers.",
      AZIMUTH_HISTORY: "The folder in which the console keeps its timeline and its reports.",
      AZIMUTH_DECLARED_TABLES: "The file with the tables of `--tables`, which the console brings back at a reset.",
      AZIMUTH_ENDPOINT_PORT: "The port at which the console reaches routers, if clients use another one.",
      AZIMUTH_ALL_REGIONS: "The regions that a router links to, as `NAME,…` with the first region first.",
      AZIMUTH_ALL_ROUTERS: "The routers of those regions, as `NAME=ZONE=HOST:PORT,…` with their admin addresses.",
      AZIMUTH_GATEWAY_PORT: "The port of the gateway that routes requests by region on the router's machine.",
      AZIMUTH_REGION_ENDPOINTS: "The regions that the console shows, as `NAME=URL,…`.",
      AZIMUTH_FURTHER_MEMBERS: "The nodes that it shows for the regions after the first, as in AZIMUTH_MEMBERS.",
      AZIMUTH_PLAN: "The `cluster.json` from which the console reads the current nodes of a local cluster.",
    },
  },
  {
    title: "Set by Azimuth",
    introduction: "Programs that Azimuth starts get these, beside the [variables for AWS tools](commands.md#env).",
    variables: {
      AZIMUTH_REGIONS: "The cluster's regions, separated by commas, if it has several.",
      AZIMUTH_ENDPOINT_US_EAST_2: "The endpoint of us-east-2 in such a cluster, and likewise for each region.",
      PORT: "For an instance of a drill's service, except in a container: the port on which it must listen.",
      AZIMUTH_ZONE: "The instance's zone, such as az-2, also in a container.",
      AZIMUTH_INSTANCE:
        "The instance's name, such as instance-2, except in a container. For Azimuth's own " +
        "processes, this variable identifies their cluster.",
      AZIMUTH_PROGRAM: "A unique value by which Azimuth finds the processes of a program. Pass it on to them.",
      AZIMUTH_SERVICE_URL: "For the traffic and the commands of a drill with a service: the load balancer's URL.",
      AZIMUTH_CONTROL_URL: "For the program of `azimuth run`: the URL of the control API.",
      AZIMUTH_EXIT_CODE: "For the --check command of `explore`: the program's exit code, or `killed`.",
      AZIMUTH_FAULT_SEARCH: "`1` for the commands of `explore`, so that a test's fixture uses the search's cluster.",
    },
  },
  {
    title: "Between Azimuth's own parts",
    isInternal: true,
    introduction: "Azimuth sets these for its hooks, its containers and its processes.",
    variables: {
      AZIMUTH_COMPOSE_SERVICE: "In a Compose project: `service` or `services`, and `traffic`, as YAML.",
      AZIMUTH_COMPOSE_DEPENDENCIES: "Its dependencies without a gateway, as `NAME=ZONE` with spaces between them.",
      AZIMUTH_PLACED_AT: "For the messages of a gateway: the file and line that give its service a place.",
      AZIMUTH_CONTAINER_AGENT: "The agent of its containers, as `HOST:PORT`. If it is empty, drills leave them alone.",
      AZIMUTH_COMPOSE_OPTIONAL: "`1` if that service is in a profile, so that drills use it only while it runs.",
      AZIMUTH_COMPOSE_SETTING:
        "A setting of that service that the console offers: `title`, `values`, the initial " +
        "`value`, and a PartiQL `statement` that stores it, as YAML.",
      AZIMUTH_PROJECT_FOLDER:
        "The folder in which a local cluster was started. The console masks its `.env` files' secrets.",
      AZIMUTH_DRILL_ID: "The id under which a drill reports to the console that has ordered it.",
      AZIMUTH_WRAPPER_PID:
        "The process that has started a command from the sources. A drill or an experiment ends with it.",
      AZIMUTH_CONSOLE_EXPERIMENT: "For an experiment that the console runs: its folder and its limits, as JSON.",
      AZIMUTH_COMMAND: "The command line that runs `azimuth` in that project, for messages.",
      AZIMUTH_CLUSTER_ENDPOINT: "The cluster's endpoint, for a suite that overwrites the AWS variables.",
      AZIMUTH_ACCESS_KEY_ID: "The cluster's access key, for the same purpose.",
      AZIMUTH_SECRET_ACCESS_KEY: "Its secret key.",
      AZIMUTH_GUARD: "The folder with the generated AWS files and the settings of the hooks for Node and Python.",
      AZIMUTH_REDIRECT_PORT: "Under `--redirect`: the port of 127.0.0.1 to which the hooks send DynamoDB requests.",
      AZIMUTH_REDIRECT_HOSTS: "The regular expression for the hosts whose requests they send there.",
      AZIMUTH_REDIRECT_EXCEPT: "The hosts and ports that they leave alone, because these lead to the cluster.",
      AZIMUTH_TESTS: "The folder through which `explore` selects tests and learns their results.",
      AZIMUTH_STACKS: "In an instance of a drill: the project's folder. The hooks then send the stack of each call.",
      AZIMUTH_SERVICE_PORTS: "Under `explore --service`: the port of the service, and the one to which it is moved.",
      AZIMUTH_KEEP_GOING: "Under `explore`: makes Go and Maven go on after a failed test.",
      AZIMUTH_GO_TEST: "Under `explore`: keeps a process that a Go test starts from reporting results.",
      AZIMUTH_FAULTS: "For a node or router that is restarted: the active faults, as JSON.",
      AZIMUTH_UNEXPECTED_ERRORS_FILE: "Under `npm test`: the file in which processes record unexpected exceptions.",
    },
  },
];
