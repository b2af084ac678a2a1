openapi: 3.1.0
info:
  title: Azimuth control API
  version: "1"
  description: >-
    Injects faults into an Azimuth cluster, resets its data between tests, and gives verdicts on an application's
    traffic. The console serves it. Every POST request needs the header `content-type: application/json` and a body of
    at most 64 KB. Times are milliseconds since 1970. Later versions may add members to any response.
  license: { name: Apache-2.0, identifier: Apache-2.0 }
servers:
  - url: http://127.0.0.1:8080
security: [{}, { login: [] }]

# These routes serve the console's page and the command line. They may change in any version.
x-internal-routes:
  - GET /
  - GET /*
  - GET /lab
  - GET /lab/*
  - GET /api/drills/report/*
  - GET /api/experiments/report/*
  - GET /api/incident/debriefs/*
  - GET /metrics
  - GET /metrics/all
  - GET /api/now
  - GET /api/history
  - GET /api/faults/ended
  - POST /api/claim
  - POST /api/claim/faults
  - GET /api/operations
  - GET /api/operations/latest
  - GET /api/signals
  - GET /api/capacity
  - GET /api/capacity/processes
  - GET /api/nodes
  - POST /api/nodes
  - POST /api/node-check
  - POST /api/move-leader
  - POST /api/planned-stop
  - POST /api/events
  - POST /api/heat
  - POST /api/locate
  - GET /api/experiments
  - POST /api/experiments
  - POST /api/experiments/form
  - GET /api/experiments/state
  - POST /api/experiments/stop
  - GET /api/incident
  - GET /api/incident/debrief
  - GET /api/incident/debriefs
  - POST /api/incident
  - POST /api/incident/declare
  - POST /api/incident/hint
  - POST /api/incident/answer
  - POST /api/incident/withdraw
  - POST /api/incident/mitigate
  - POST /api/incident/end
  - GET /api/tour
  - POST /api/tour/step
  - POST /api/tour/end
  - GET /api/access
  - POST /api/access/explain
  - POST /api/scrub
  - POST /api/split
  - POST /api/record
  - POST /api/requests
  - POST /api/requests/read
  - POST /api/requests/file
  - GET /api/drills/runs
  - POST /api/drills/progress
  - POST /api/drills/runner
  - POST /api/operations
  - GET /api/service
  - POST /api/service
  - POST /api/drills/upload

paths:
  /health:
    get:
      operationId: getHealth
      tags: [Cluster]
      summary: Check that the console runs
      responses:
        "200":
          description: The console runs.
          content:
            application/json:
              schema: { type: object, required: [status], properties: { status: { const: ok } } }
  /api/status:
    get:
      operationId: getStatus
      tags: [Cluster]
      summary: List the zones, processes, tables and partitions
      responses:
        "200":
          description: The status. A process that does not respond is part of it.
          content: { application/json: { schema: { $ref: "#/components/schemas/Status" } } }

  /api/fault-kinds:
    get:
      operationId: listFaultKinds
      tags: [Faults]
      summary: List the kinds of faults with their parameters
      responses:
        "200":
          description: The fault catalog.
          content:
            application/json:
              schema:
                type: object
                required: [kinds]
                properties:
                  kinds:
                    type: array
                    items:
                      type: object
                      required: [name, title, description, parameters]
                      properties:
                        name: { type: string }
                        title: { type: string }
                        description: { type: string }
                        parameters: { type: object }
  /api/faults:
    get:
      operationId: listFaults
      tags: [Faults]
      summary: List the active faults
      responses:
        "200": { $ref: "#/components/responses/Faults" }
    post:
      operationId: injectFault
      tags: [Faults]
      summary: Inject a fault
      description: The fault is in effect when the response arrives. It replaces an active fault with the same `id`.
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/Fault" } } }
      responses:
        "200": { $ref: "#/components/responses/Faults" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/outside-faults:
    get:
      operationId: listOutsideFaults
      tags: [Faults]
      summary: List the faults that Azimuth did not inject
      description: >-
        These are the failures of hosts, of the network and of the endpoint that the console has detected: the
        active faults and the last 1,000. A local cluster has none.
      responses:
        "200":
          description: The faults, in the order in which they were detected.
          content:
            application/json:
              schema:
                type: object
                required: [now, faults]
                properties:
                  now: { type: number, description: "The console's time, in milliseconds since 1970." }
                  faults:
                    type: array
                    items:
                      type: object
                      required: [id, cause, processes, sentence, since, ended, hasRestarted]
                      properties:
                        id: { type: string }
                        cause: { $ref: "#/components/schemas/OutsideCause" }
                        processes: { $ref: "#/components/schemas/Strings" }
                        sentence: { type: string, examples: [node-2 was shut down (not injected)] }
                        since: { type: number, description: "The start of the shutdown, or else the last response." }
                        ended: { type: [number, "null"], description: Null until its processes respond again. }
                        splitFrom: { type: string, description: "The fault with which its processes failed, if they returned later." }
                        hasRestarted: { type: boolean }
  /api/heal:
    post:
      operationId: heal
      tags: [Faults]
      summary: End faults
      description: >-
        An empty object ends all faults and starts every process that is down. `id` ends one fault. `target` ends the
        faults of a process or a zone, but neither starts nor resumes a process; with `from` it ends only the network
        faults between the two.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: { id: { type: string }, target: { type: string }, from: { type: string } }
      responses:
        "200":
          description: The faults have ended.
          content:
            application/json:
              schema:
                type: object
                required: [processes, problems]
                properties:
                  faults:
                    description: The faults that ended; absent if the request had a `target`.
                    type: array
                    items: { $ref: "#/components/schemas/ActiveFault" }
                  processes: { type: array, items: { $ref: "#/components/schemas/ProcessReport" } }
                  problems: { $ref: "#/components/schemas/Strings" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/kill:
    post:
      operationId: kill
      tags: [Processes]
      summary: Kill a process or a zone, as in a crash
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/stop:
    post:
      operationId: stop
      tags: [Processes]
      summary: Shut a process or a zone down gracefully, even if that costs a quorum
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/start:
    post:
      operationId: start
      tags: [Processes]
      summary: Start a process or a zone that is down
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/restart:
    post:
      operationId: restart
      tags: [Processes]
      summary: Restart a process or a zone, even if that costs a quorum
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/pause:
    post:
      operationId: pause
      tags: [Processes]
      summary: Freeze a process or a zone
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/resume:
    post:
      operationId: resume
      tags: [Processes]
      summary: Resume a paused process or zone
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }
  /api/cut:
    post:
      operationId: cut
      tags: [Processes]
      summary: Inject a network partition between the target and all others, or those of `from`
      requestBody: { $ref: "#/components/requestBodies/Target" }
      responses:
        "200": { $ref: "#/components/responses/Processes" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "502": { $ref: "#/components/responses/AgentFailed" }

  /api/reset:
    post:
      operationId: reset
      tags: [Data]
      summary: End all faults, and empty or drop all tables
      description: >-
        Stops the console's drill or tour, ends all faults, starts every process that is down, and waits until the
        cluster serves requests.
        Then it empties or drops the tables, and restores those of `--tables` with their initial items.
        Snapshots and open observations remain.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                tables:
                  description: >-
                    `empty` deletes all items and keeps the tables with their settings and streams. `drop` deletes the
                    tables, even those with deletion protection. `keep` leaves the data as it is.
                  enum: [empty, drop, keep]
                  default: empty
      responses:
        "200":
          description: The cluster serves requests, and no replica or index has a deleted item.
          content:
            application/json:
              schema:
                type: object
                required: [tables, items, faults]
                properties:
                  tables: { $ref: "#/components/schemas/Strings", description: The emptied or dropped tables. }
                  items: { type: integer, description: The number of items deleted from emptied tables. }
                  faults: { $ref: "#/components/schemas/Strings", description: The IDs of the ended faults. }
        "400": { $ref: "#/components/responses/Invalid" }
        "409": { $ref: "#/components/responses/Conflict" }
        "502": { $ref: "#/components/responses/AgentFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/snapshots:
    get:
      operationId: listSnapshots
      tags: [Data]
      summary: List the snapshots
      responses:
        "200":
          description: The snapshots.
          content:
            application/json:
              schema:
                type: object
                required: [snapshots]
                properties: { snapshots: { type: array, items: { $ref: "#/components/schemas/Snapshot" } } }
    post:
      operationId: takeSnapshot
      tags: [Data]
      summary: Save the definitions and items of all tables
      description: >-
        The snapshot is kept in the console's memory, and replaces one of the same name. At most 100 snapshots with
        64 MB of items in total, counted as JSON, can exist.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: { name: { type: string, description: "The default is snapshot-1, snapshot-2 and so on." } }
      responses:
        "200": { $ref: "#/components/responses/Snapshot" }
        "400": { $ref: "#/components/responses/Invalid" }
        "409": { $ref: "#/components/responses/Conflict" }
        "413":
          description: The items exceed the limit. No snapshot was saved.
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/snapshots/restore:
    post:
      operationId: restoreSnapshot
      tags: [Data]
      summary: Return all tables to a snapshot
      description: >-
        Deletes the tables that the snapshot lacks, recreates those whose definition differs, and writes the items that
        differ. Active faults stay active.
      requestBody: { $ref: "#/components/requestBodies/SnapshotName" }
      responses:
        "200": { $ref: "#/components/responses/Snapshot" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/snapshots/delete:
    post:
      operationId: deleteSnapshot
      tags: [Data]
      summary: Delete a snapshot
      requestBody: { $ref: "#/components/requestBodies/SnapshotName" }
      responses:
        "200": { $ref: "#/components/responses/Snapshot" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }

  /api/observations:
    post:
      operationId: openObservation
      tags: [Verdicts]
      summary: Start recording the traffic and the faults
      description: An observation ends with its verdict, after an hour, or when 8 newer ones are open.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: { type: string, default: Test, description: The name in the report. }
                seed: { $ref: "#/components/schemas/Seed" }
      responses:
        "200": { $ref: "#/components/responses/Observation" }
        "400": { $ref: "#/components/responses/Invalid" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/observations/verdict:
    post:
      operationId: getObservationVerdict
      tags: [Verdicts]
      summary: End an observation and all faults, and check the recorded traffic
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [id]
              properties:
                id: { type: string }
                expect:
                  description: >-
                    Further assertions, as one object or as a list. Any finding fails the verdict unless `findings`
                    gives a limit.
                  anyOf:
                    - $ref: "#/components/schemas/Assertions"
                    - { type: array, items: { $ref: "#/components/schemas/Assertions" } }
                ignore:
                  description: Omits the findings that match all members of one of these rules.
                  type: array
                  items:
                    type: object
                    properties:
                      type: { $ref: "#/components/schemas/FindingType" }
                      table: { type: string }
                      attribute: { type: string }
      responses:
        "200": { $ref: "#/components/responses/Verdict" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/observations/delete:
    post:
      operationId: deleteObservation
      tags: [Verdicts]
      summary: End an observation without a verdict
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, additionalProperties: false, required: [id], properties: { id: { type: string } } }
      responses:
        "200": { $ref: "#/components/responses/Observation" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
  /api/request-log:
    post:
      operationId: readRequestLog
      tags: [Verdicts]
      summary: List the requests that the routers served
      description: >-
        With `observation` it lists the requests of that open observation, with their bodies. Otherwise it lists what
        the routers still hold, which is at most the last 20,000 requests of each, usually without bodies.
        A query with `from`, `to`, `outcome`, `client` or `order` is a search. The routers execute it, so it is cheap
        under load. It takes no `observation`, and returns no bodies.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                observation: { type: string }
                table: { type: string }
                operation: { type: string, examples: [UpdateItem] }
                limit:
                  type: integer
                  minimum: 1
                  maximum: 20000
                  description: The default is 1000. For a search the default is 100, and the maximum 1000.
                from: { type: number, description: Selects the requests that ended at this time or later. }
                to: { type: number, description: Selects the requests that began at this time or earlier. }
                outcome:
                  enum: [ok, rejected, throttled, failed, retried, unauthenticated]
                  description: "`failed` is a 5xx or a lost response, and `rejected` any 4xx except throttling. `unauthenticated` is a wrong signature or key."
                client: { type: string, description: A part of the client's name. }
                order: { enum: [newest, slowest], default: newest }
      responses:
        "200":
          description: The newest `limit` matching requests, in the order of their start; or a search's result.
          content:
            application/json:
              schema:
                oneOf:
                  - type: object
                    required: [requests, total, missed]
                    properties:
                      requests: { type: array, items: { $ref: "#/components/schemas/Request" } }
                      total: { type: integer, description: The number of matching requests. }
                      missed: { type: integer, description: The number of requests that the routers no longer hold. }
                  - $ref: "#/components/schemas/SearchResult"
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /api/trace:
    post:
      operationId: readTrace
      tags: [Verdicts]
      summary: Get the spans of a recent request, and the cause of its delay or error
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [requestId]
              properties:
                requestId: { type: string, minLength: 8, description: The header x-amzn-RequestId or its start. }
      responses:
        "200":
          description: The trace.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Trace" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }

  /api/drills:
    get:
      operationId: listDrills
      tags: [Drills]
      summary: List the built-in drills and loads
      responses:
        "200":
          description: The built-in drills and loads.
          content:
            application/json:
              schema:
                type: object
                required: [drills, loads]
                properties:
                  drills:
                    type: array
                    items:
                      type: object
                      required: [name, description]
                      properties: { name: { type: string }, description: { type: string } }
                  loads: { $ref: "#/components/schemas/Strings" }
    post:
      operationId: startDrill
      tags: [Drills]
      summary: Start a drill
      description: >-
        Starts the built-in drill `name`, or the drill in `document`. With neither it starts a manual drill, in which
        the caller injects the faults and ends them with /api/drills/check, or they end after an hour. It fails if
        the calls have not recovered ten seconds later. One drill runs at a time. With a Compose service in the zones,
        every drill judges that service, and `name` may be `all`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                name: { type: string }
                document:
                  description: >-
                    A drill file as YAML text or as an object. It may not have `setup`, `run` or a `command` assertion.
                  type: [string, object]
                only: { type: string, description: The one scenario of `all` to run. }
                recheck:
                  description: >-
                    Checks a problem of an earlier run of `all`, as `--recheck` does. It needs `only`, which runs
                    instead if the console did not start that run.
                  type: object
                  required: [drill, problem]
                  properties:
                    drill: { type: string, description: The `id` of that run. }
                    problem: { type: integer, description: The number of the problem. }
                value: { type: string, description: "The service's setting, such as a flaw of the shop." }
                load: { type: [string, "null"], description: The built-in load of a manual drill. }
                perSecond: { type: number, exclusiveMinimum: 0, maximum: 500, default: 20 }
                seed: { $ref: "#/components/schemas/Seed" }
      responses:
        "200": { $ref: "#/components/responses/Drill" }
        "400": { $ref: "#/components/responses/Invalid" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/drills/verdict:
    post:
      operationId: getDrillVerdict
      tags: [Drills]
      summary: Wait until the drill has ended, and return its verdict
      responses:
        "200": { $ref: "#/components/responses/Verdict" }
        "400": { $ref: "#/components/responses/Invalid" }
        "404": { $ref: "#/components/responses/NotFound" }
  /api/drills/check:
    post:
      operationId: checkDrill
      tags: [Drills]
      summary: End the faults of a manual drill, and begin its recovery phase
      responses:
        "200": { $ref: "#/components/responses/Drill" }
        "409": { $ref: "#/components/responses/Conflict" }
  /api/drills/stop:
    post:
      operationId: stopDrill
      tags: [Drills]
      summary: Stop the drill early, and end all faults
      responses:
        "200": { $ref: "#/components/responses/Drill" }
        "409": { $ref: "#/components/responses/Conflict" }
  /api/drills/report:
    get:
      operationId: getDrillReport
      tags: [Drills]
      summary: Return the last drill's report as a page
      responses:
        "200":
          description: A self-contained HTML page.
          content: { text/html: { schema: { type: string } } }
        "404": { $ref: "#/components/responses/NotFound" }

components:
  securitySchemes:
    login:
      type: http
      scheme: basic
      description: >-
        The console's login. The cluster's owner needs none on loopback, unless the console was given one. The guest
        login gets status 403 from every route that changes the cluster or can show keys or items.

  requestBodies:
    Target:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [target]
            properties:
              target: { type: string, examples: [az-2, node-1, router-1] }
              from: { type: string, description: The other side of a network partition. }
    SnapshotName:
      required: true
      content:
        application/json:
          schema: { type: object, additionalProperties: false, required: [name], properties: { name: { type: string } } }

  responses:
    Faults:
      description: The active faults, or the injected one. A restart has no duration, and is not listed.
      content:
        application/json:
          schema:
            type: object
            required: [faults, problems]
            properties:
              faults: { type: array, items: { $ref: "#/components/schemas/ActiveFault" } }
              problems: { $ref: "#/components/schemas/Strings" }
              damage:
                description: What `wipe` or `corrupt` did to each node.
                type: array
                items:
                  type: object
                  properties: { name: { type: string }, isDamaged: { type: boolean }, sentence: { type: string } }
    Processes:
      description: The state of the target's processes.
      content:
        application/json:
          schema:
            type: object
            required: [target, processes, problems]
            properties:
              target: { type: string }
              processes: { type: array, items: { $ref: "#/components/schemas/ProcessReport" } }
              problems: { $ref: "#/components/schemas/Strings" }
    Snapshot:
      description: The snapshot.
      content: { application/json: { schema: { $ref: "#/components/schemas/Snapshot" } } }
    Observation:
      description: The observation.
      content: { application/json: { schema: { type: object, required: [id], properties: { id: { type: string } } } } }
    Drill:
      description: The state of the drill.
      content:
        application/json:
          schema:
            type: object
            required: [name, phase, began, until, outcome]
            properties:
              name: { type: string }
              phase: { enum: [preparing, steady, faults, recovery, judging, done] }
              began: { type: number }
              until: { type: [number, "null"], description: The planned end; null for a manual drill. }
              outcome: { enum: [passed, failed, none, null] }
    Verdict:
      description: The verdict.
      content:
        application/json:
          schema:
            type: object
            required: [result, text, verdict]
            properties:
              result:
                description: >-
                  `failed` means a failed assertion or a violated guarantee. `inconclusive` means that evidence is
                  missing: no request arrived, a fault affected none, or the drill was stopped.
                enum: [passed, failed, inconclusive]
              text: { type: string, description: "The report, as `azimuth drill run` prints it." }
              verdict: { $ref: "#/components/schemas/Verdict" }
    Invalid:
      description: The request is invalid.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    NotFound:
      description: The target, fault, snapshot, observation or drill does not exist.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Conflict:
      description: The state of the cluster does not allow the request.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Unavailable:
      description: The cluster does not serve requests.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    AgentFailed:
      description: A host agent did not respond, or rejected the request.
      content:
        application/json:
          schema:
            anyOf:
              - $ref: "#/components/schemas/Error"
              - { type: object, required: [problems], properties: { problems: { $ref: "#/components/schemas/Strings" } } }

  schemas:
    Error:
      type: object
      required: [error]
      properties: { error: { type: string, description: A message that names the cause. } }
    Strings: { type: array, items: { type: string } }
    Seed:
      description: Repeats the choices of faults that select a percentage of the requests. The default is random.
      type: integer
      minimum: 0
      maximum: 4294967295
    Fault:
      description: A fault. faults.md and /api/fault-kinds give the parameters of each kind.
      type: object
      required: [kind]
      properties:
        # `npm run docs` generates these members from packages/faults/src/catalog.ts.
        kind: {enum: [kill, pause, stop, restart, cut, delay, loss, shift, pause-masking, slow-disk, full-disk, failed-sync, wipe, corrupt, clock-jump, clock-drift, responses, endpoint, stale-reads, index-lag, pause-replication, replication-lag]}
        forMs: {type: number, description: The time after which the fault ends by itself.}
        target: {type: string, description: 'A process, a zone, a region, or "leader of TABLE".'}
        silent: {type: boolean, description: "Reset no connection, as in a power loss. Peers notice only by their timeouts."}
        from: {type: string, description: The other side of a network or replication fault.}
        oneWay: {type: boolean, description: Drop only the messages that the target sends.}
        ms: {type: number, description: "The delay, offset or lag."}
        jitterMs: {type: number}
        rampUpMs: {type: number, description: The strength rises from zero over this time at the start.}
        rampDownMs: {type: number, description: The strength falls to zero over this time at the end.}
        percent: {type: number}
        part: {enum: [value, log, database], description: What to damage.}
        table: {type: string}
        key: {type: string, description: "The partition key's value: a string, a number in digits, or base64."}
        sortKey: {type: string}
        effect: {enum: [late, InternalServerError, ThrottlingException, ProvisionedThroughputExceededException, AccessDeniedException, partial, lost, silent, no-new-connections, unavailable, reset, stall, trickle, wrong-crc32], description: What happens to a selected request.}
        operation: {type: string, description: "Match only this operation, such as PutItem."}
        keyPrefix: {type: string, description: Match only partition keys with this prefix.}
        caller: {type: string, description: "Match only this caller: an access key ID, or the name or ARN of an IAM user or role."}
        shareOf: {enum: [requests, keys], description: What `percent` is a share of.}
        nth: {type: integer, minimum: 1, maximum: 1000000000, description: "Select only the nth matching call, counted from 1. An SDK's retries belong to their call."}
        times: {type: integer, minimum: 1, maximum: 1000000000, description: "Select this many calls, from the first or the nth."}
        attempts: {type: integer, minimum: 1, maximum: 1000000000, description: Affect this many attempts of each selected call.}
        seed: {type: integer, minimum: 0, maximum: 4294967295, description: Make the selection by percent repeatable for the same sequence of requests.}
      examples:
        - { kind: kill, target: az-2 }
        - { kind: responses, effect: lost, operation: UpdateItem, table: Orders, key: order-17, nth: 1 }
    ActiveFault:
      type: object
      required: [id, fault, processes, since, until]
      properties:
        id: { type: string, description: The value for /api/heal. }
        fault:
          description: The fault. A `responses` fault appears as the kind `answers`, with the earlier name of `effect`.
          type: object
          required: [kind]
          properties: { kind: { type: string } }
        processes: { $ref: "#/components/schemas/Strings" }
        since: { type: number }
        until: { type: [number, "null"], description: Null if it lasts until it is healed. }
    OutsideCause:
      description: >-
        `shutdown`: the host agent reported an orderly shutdown. `no-response`: neither the process nor its agent
        responded. `restart`: the agent was a new one from one poll to the next. `crash`: a signal that the agent did
        not send ended the process. `starved`: a container used up a small CPU limit. `partition`: running processes
        lost their connections. `endpoint`: the load balancer did not respond.
      enum: [shutdown, no-response, restart, crash, starved, partition, endpoint]
    ProcessReport:
      type: object
      required: [name, zone, kind, state, changed]
      properties:
        name: { type: string }
        zone: { type: [string, "null"] }
        kind: { type: string }
        state: { enum: [running, paused, stopped, killed, exited] }
        changed: { type: boolean, description: False if the process was already in that state. }
    Status:
      type: object
      required: [endpoint, zones, nodes, routers, tables, partitions, problems]
      properties:
        availability:
          type: object
          description: Whether requests succeed, as the console's header says it.
          required: [state, sentence]
          properties:
            state: { enum: [available, unknown, delayed, partial, unavailable] }
            isSlow: { type: boolean, description: "Present if requests succeed, but many are slow." }
            sentence: { type: string }
        endpoint: { type: [string, "null"] }
        zones:
          type: array
          items:
            type: object
            required: [name, state, nodes]
            properties:
              name: { type: string }
              state: { enum: [up, degraded, cut off, down] }
              nodes: { $ref: "#/components/schemas/Strings" }
        nodes: { type: array, items: { $ref: "#/components/schemas/Process" } }
        routers: { type: array, items: { $ref: "#/components/schemas/Process" } }
        tables: { $ref: "#/components/schemas/Strings" }
        partitions:
          type: array
          items:
            type: object
            required: [group, table, leader, quorum, items]
            properties:
              group: { type: integer, description: Group 0 is the control plane. }
              table: { type: [string, "null"] }
              leader: { type: [string, "null"] }
              quorum: { type: boolean }
              items: { type: integer }
        deletedTables:
          type: integer
          description: The deleted tables that keep partitions for their streams; `partitions` omits those.
        deletedGroups: { type: array, items: { type: integer }, description: The numbers of the omitted partitions. }
        problems: { $ref: "#/components/schemas/Strings" }
        service:
          type: object
          properties:
            members: { type: array, items: { type: object, required: [name, zone, state, isRemoved] } }
    Process:
      type: object
      required: [name, zone, state]
      properties:
        name: { type: string }
        zone: { type: [string, "null"] }
        state: { enum: [running, paused, stopped, killed, exited, silent, unreachable] }
        background:
          type: array
          description: Its background jobs, by kind.
          items: { type: object, required: [kind, tables, running, waiting, bytes, text] }
    Snapshot:
      type: object
      required: [name, createdAt, tables, items, bytes]
      properties:
        name: { type: string }
        createdAt: { type: number }
        tables: { $ref: "#/components/schemas/Strings" }
        items: { type: integer }
        bytes: { type: integer, description: The size of the items as JSON. }
    Assertions:
      description: The assertions of a drill file, except `command`.
      type: object
      additionalProperties: false
      properties:
        findings: { type: number, description: The most findings. }
        warnings: { type: number, description: The most warnings. }
        errors: { type: [string, number], description: The most calls that fail after retries., examples: [0.5%] }
        latency: { type: string, examples: [p99 2s] }
        outage: { type: string, examples: [3s] }
        recovery: { type: string, examples: [5s] }
        amplification: { type: number, description: The most by which retries multiply the requests., examples: [3] }
        timeout: { type: string, description: The longest wait for a silent endpoint., examples: [5s] }
        backlog: { type: string, description: The longest time with a raised call rate after the faults., examples: [10s] }
        discarded: { type: number, description: The most acknowledged writes that last-writer-wins discards. }
        replicationLag: { type: string, examples: [5s] }
        query: { type: string, description: A PartiQL statement that must return `rows`. }
        rows: { type: array }
    FindingType:
      enum: [applied twice, retry failed its own condition, stale read, lost update, left unprocessed, no back-off,
        ignored page, succeeded in two regions, lost increment, early failover, partial transaction]
    Finding:
      type: object
      required: [type, level, table, key, attributes, message, fix, requests]
      properties:
        type: { $ref: "#/components/schemas/FindingType" }
        level: { enum: [error, warning] }
        table: { type: string }
        key: { type: string, description: The item's key as JSON; empty if the finding is not about one item. }
        attributes: { $ref: "#/components/schemas/Strings" }
        message: { type: string }
        fix: { type: string }
        requests:
          description: The evidence.
          type: array
          items:
            type: object
            required: [requestId, what, end]
            properties: { requestId: { type: string }, what: { type: string }, end: { type: string } }
    Verdict:
      description: The JSON report of a drill.
      type: object
      required: [outcome, why, seed, stats, faults, findings, warnings, guarantees, assertions, notes]
      properties:
        outcome: { enum: [passed, failed, none] }
        why: { type: [string, "null"], description: The reason for the outcome `none`. }
        lacksOnlyFault: { const: true, description: Present if there is no verdict only because no fault occurred. }
        seed: { type: integer }
        overCapacity:
          description: The limits of capacity that the load exceeded without being throttled. Absent if there is none.
          type: array
          items:
            type: object
            required: [table, reason, count]
            properties:
              table: { type: string }
              index: { type: string }
              reason: { type: string, description: DynamoDB's throttling reason. }
              count: { type: integer, description: A lower bound of the number of requests. }
        regions:
          description: Discarded writes, replication lag and failovers. Present only in a cluster with several regions.
          type: object
          required: [discardedWrites, missingEvidence, lag, failovers, recoveryPointMs, recoveryTimeMs]
        stats:
          type: object
          required: [calls, failed, retried, outages]
          properties:
            calls: { type: integer, description: All attempts of an SDK count as one call. }
            failed: { type: integer, description: The calls that failed after retries. }
            awaitingRetry: { type: integer, description: The calls whose SDK may still have been about to retry. }
            retried: { type: integer }
            outages:
              type: array
              items:
                type: object
                required: [table, ms]
                properties:
                  table: { type: string }
                  ms: { type: number }
                  operations:
                    description: The affected kinds of operation; absent if every call to the table was affected.
                    type: array
                    items: { enum: [write, consistent read, read] }
                  operation: { type: string, description: Present if only this operation was affected. }
                  keysPercent: { type: number, description: The affected share of the keys in use; absent for all. }
                  hasOnlyWaited: { type: boolean, description: Present if all calls succeeded in the end. }
                  hasMostlyWaited: { type: boolean, description: Present if some calls failed and most succeeded. }
            doubtfulOutage:
              description: A longer period without a success, which had too few calls to count as an outage.
              type: object
              required: [table, ms]
            writeOutages:
              description: The outages of all writes that outlast those of all calls by a second; absent if there are none.
              type: array
              items:
                type: object
                required: [table, ms]
                properties: { table: { type: string }, ms: { type: number } }
        phases:
          description: >-
            The periods between the starts and ends of the steps. They count the users' requests in a drill with a
            service, and otherwise the calls. The latency is that of the ones that succeeded.
          type: array
          items:
            type: object
            required: [began, ended, stepsBegun, stepsEnded, requests, failed, availabilityPercent, meanMs, medianMs, p99Ms,
              hasTooFewRequests]
            properties:
              began: { type: number }
              ended: { type: number }
              stepsBegun: { $ref: "#/components/schemas/Strings" }
              stepsEnded: { $ref: "#/components/schemas/Strings" }
              requests: { type: integer }
              failed: { type: integer }
              availabilityPercent: { type: [number, "null"] }
              meanMs: { type: [number, "null"] }
              medianMs: { type: [number, "null"] }
              p99Ms: { type: [number, "null"] }
              hasTooFewRequests: { type: boolean, description: Whether it has fewer than 20 requests. }
              isIncomplete: { const: true, description: Present if calls may not have been recorded. }
        resilience:
          description: The application's retries, timeouts and backlog.
          type: object
          required: [retries, timedOut, stillWaiting, refusedConnections, backlog]
          properties:
            retries: { type: [object, "null"], properties: { factor: { type: number } } }
            timedOut: { type: [object, "null"], properties: { requests: { type: integer }, longestMs: { type: number } } }
            stillWaiting: { type: [object, "null"], properties: { requests: { type: integer }, longestMs: { type: number } } }
            refusedConnections: { type: integer }
            backlog: { type: [object, "null"], properties: { ms: { type: number }, hasDelayedRecovery: { type: boolean } } }
        faults:
          type: array
          items:
            type: object
            required: [fault, processes, began, ended, touched]
            properties:
              fault: { type: string, examples: [az-2 is killed] }
              processes: { $ref: "#/components/schemas/Strings" }
              began: { type: number }
              ended: { type: number }
              touched: { type: [integer, "null"], description: "The number of requests that were exposed to the fault, including those that succeeded." }
              isMitigation: { const: true, description: Present for a shift. }
              isOfOperation: { const: true, description: Present for a stop or a restart that an operation has made. }
              operation:
                description: Present for an operation, such as a drain.
                type: object
                required: [state, waits]
                properties:
                  state: { enum: [running, waiting, finished, refused, abandoned] }
                  reason: { type: string }
                  isUndoneByStep: { const: true }
                  waits:
                    type: array
                    items: { type: object, properties: { began: { type: number }, ended: { type: number }, reason: { type: string } } }
              outside:
                description: Present if Azimuth did not inject the fault.
                type: object
                required: [cause, hasEnded, hasRestarted, failed, retried, outageMs, recoveryMs]
                properties:
                  cause: { $ref: "#/components/schemas/OutsideCause" }
                  hasEnded: { type: boolean, description: "If false, `ended` is the end of the observation." }
                  hasRestarted: { type: boolean }
                  failed: { type: integer, description: The calls in its period that failed after retries. }
                  retried: { type: integer }
                  outageMs: { type: number, description: The longest outage of a table in its period. }
                  recoveryMs:
                    description: The time from its end until calls succeeded as before; null if that was not seen.
                    type: [number, "null"]
        findings: { type: array, items: { $ref: "#/components/schemas/Finding" } }
        warnings: { type: array, items: { $ref: "#/components/schemas/Finding" } }
        guarantees:
          type: array
          items:
            type: object
            required: [name, result, message]
            properties:
              name: { type: string }
              result: { enum: [held, violated, unknown] }
              message: { type: string }
        assertions:
          type: array
          items:
            type: object
            required: [name, result, actual]
            properties:
              name: { type: string }
              result: { enum: [passed, failed, untested] }
              actual: { type: string }
              evidence:
                description: The observations that could have failed the assertion. Every pass has them.
                type: object
                required: [count, unit]
                properties:
                  count: { type: integer, minimum: 1 }
                  unit: { type: string, description: "A noun in the singular, such as `call`." }
                  scope: { type: string, description: "The words that restrict it, such as `after the last fault`." }
        notes: { $ref: "#/components/schemas/Strings" }
    SearchResult:
      type: object
      required: [requests, total, tables, operations, clients, completeSince, problems]
      properties:
        requests: { type: array, items: { $ref: "#/components/schemas/RequestSummary" } }
        total: { type: integer, description: The number of known requests that match. }
        tables: { $ref: "#/components/schemas/Strings" }
        operations: { $ref: "#/components/schemas/Strings" }
        clients: { $ref: "#/components/schemas/Strings" }
        completeSince:
          type: [number, "null"]
          description: The time before which only requests with a trace are known; null if none was discarded.
        problems: { $ref: "#/components/schemas/Strings" }

    RequestSummary:
      description: It has the members of a Request except `input` and `output`, and these.
      type: object
      required: [requestId, operation, began, ended, status, router, durationMs, outcome, retries]
      properties:
        requestId: { type: string }
        operation: { type: string }
        began: { type: number }
        ended: { type: number }
        status: { type: integer }
        router: { type: string }
        durationMs: { type: number }
        outcome: { enum: [ok, rejected, throttled, failed] }
        retries: { type: integer, description: How often the router waited and repeated a step. }

    Trace:
      type: object
      required: [request, traceId, requestBody, responseBody, spans, cause, causeKind, staleRead, faults, isComplete,
        notes]
      properties:
        request: { $ref: "#/components/schemas/RequestSummary" }
        traceId: { type: [string, "null"], description: The ID under which the spans are exported by OTLP. }
        requestBody: { type: [string, "null"], description: The first 16 KB; null if the body was not kept. }
        responseBody: { type: [string, "null"] }
        spans:
          type: array
          description: Each span is followed by its children.
          items:
            type: object
            required: [id, parent, name, process, start, end, attributes, depth, detail, isError]
            properties:
              id: { type: string }
              parent: { type: [string, "null"] }
              name: { type: string }
              process: { type: string }
              start: { type: number }
              end: { type: number }
              attributes: { type: object }
              depth: { type: integer }
              detail: { type: string, description: The attributes as a short phrase. }
              isError: { type: boolean }
        cause: { type: string, description: One sentence for people. Its wording may change. }
        causeKind:
          enum: [healthy, election, no-leader, retry, disk, network, replication, queue, processing, throttled,
            injected, condition, error, stale-read, unknown]
        staleRead:
          type: [object, "null"]
          description: The replica that served a stale read, and the newest write that it lacked.
          required: [replica, partition, appliedIndex, write, ageMs]
          properties:
            replica: { type: string }
            partition: { type: integer }
            appliedIndex: { type: integer }
            write:
              type: object
              properties:
                requestId: { type: string }
                operation: { type: string }
                index: { type: integer }
                leader: { type: string }
            ageMs: { type: number }
        faults:
          type: array
          description: The injected faults in the request's processes at its time.
          items:
            type: object
            required: [id, kind, sentence, processes, since, until]
            properties:
              id: { type: string }
              kind: { type: string }
              sentence: { type: string }
              processes: { $ref: "#/components/schemas/Strings" }
              since: { type: number }
              until: { type: [number, "null"] }
        isComplete: { type: boolean, description: Whether no span is missing. }
        notes: { $ref: "#/components/schemas/Strings" }

    Request:
      description: One attempt of a call.
      type: object
      required: [requestId, invocation, attempt, client, operation, tables, keys, began, ended, status, error, fault,
        input, output]
      properties:
        requestId: { type: string }
        invocation: { type: [string, "null"], description: The SDK's ID that all attempts of a call share. }
        attempt: { type: integer, minimum: 1 }
        client: { type: string, description: "The access key, the address and the user agent." }
        operation: { type: string }
        tables: { $ref: "#/components/schemas/Strings" }
        keys: { type: array, items: { type: object }, description: The items' keys in DynamoDB's JSON. }
        began: { type: number }
        ended: { type: number }
        status: { type: integer, description: The HTTP status; 0 if the client received no response. }
        error: { type: [string, "null"], examples: [ConditionalCheckFailedException] }
        fault: { type: [string, "null"], description: The effect of the `responses` fault that selected it. }
        input: { description: The request's body; null if it was not recorded. }
        output: { description: The response's body; null if it was not recorded or not sent. }
        problems:
          $ref: "#/components/schemas/Strings"
          description: What `--lenient-tables` has corrected in a table definition, or would correct in a rejected one.
