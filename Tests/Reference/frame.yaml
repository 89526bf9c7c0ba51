# What openapi.yaml has that does not follow from the Swift.
openapi: 3.1.0
info:
  title: pipam control API
  version: "1"
  summary: Query and control a running pipam agent.
  description: |
    The agent serves this API over HTTP on the unix socket /run/pipam/control.sock. Root, the
    agent's own user and the members of the group pipam may use it:

        curl --unix-socket /run/pipam/control.sock http://localhost/v1/status

    With `[web]` enabled, each host also serves the operations that have `x-remote` over HTTPS, to
    API tokens and logins of Proxmox. The value says who may call one: "looking" needs Sys.Audit on /
    and VM.Audit on /vms and every guest;
    "changing" also Sys.Modify on /; "claiming" is open to every token for the
    claims of its user, and for this document.
    There, a body may have 64 KiB, and events are followed for a minute. Two more
    errors have the same form: 401 "unauthenticated", and 429 "too_many_attempts".

    Times are seconds since 1970. A field that is not required is left out if it has no value.

    A request may have 8,192 bytes of path and query, 64 KiB of headers and 1 MiB of body (32 MiB
    for a zone file, 256 MiB for a backup). The agent serves 512 connections at a time. One user may
    have 128 reads and 128 changes open, and 64 event streams, over HTTPS 16. A GET request
    may take 30 seconds, a POST request and `GET /v1/plan` 10 minutes; events can be followed for
    any time. If a path does not have the method of a request, the answer is 405 with the header
    Allow.

    Every node has a copy of the cluster's state. The parameter `stale` says whether a request is
    answered at once from that copy, or only when the node has everything that was committed before
    the request. Most of these answers have an `index`: the last log entry that they reflect.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://localhost
    description: the agent's unix socket
  - url: https://{host}:8053
    description: a host's page, for operations with x-remote
    variables:
      host:
        default: localhost
security: [{}, ProxmoxToken: []]
tags:
  - name: agent
    description: The agent's status and health.
  - name: guests
    description: VMs and containers.
  - name: zones
    description: Zones and records.
  - name: providers
    description: Writing records to other servers.
  - name: cluster
    description: The cluster's members, settings and backups.
  - name: addresses
    description: Networks, and who holds their addresses.
paths: {}
components:
  securitySchemes:
    ProxmoxToken:
      type: apiKey
      in: header
      name: Authorization
      description: >-
        Over HTTPS: `PVEAPIToken=user@realm!name=secret`, or the token behind `Bearer`. Proxmox is
        asked again after 30 seconds. The socket needs none.
  parameters:
    StaleUnlessTold:
      name: stale
      in: query
      description: >-
        True: answer at once from this node's copy of the state, which may be out of date. False:
        first wait until this node has everything that was committed before the request; that needs
        a quorum.
      schema:
        type: boolean
        default: true
    StaleIfTold:
      name: stale
      in: query
      description: >-
        True: answer at once from this node's copy of the state, which may be out of date. False:
        first wait until this node has everything that was committed before the request; that needs
        a quorum.
      schema:
        type: boolean
        default: false
  responses:
    Invalid:
      description: The request is not valid.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    NotPermitted:
      description: The user may not use the socket, or only root may make this request.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    NotFound:
      description: The guest, zone, provider, member or other object does not exist.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Conflicting:
      description: The current state does not allow the request.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Gone:
      description: The buffer does not have the requested events, or the agent has been restarted.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    TooLarge:
      description: The request's body is too large.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Broken:
      description: An internal error of the agent.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Unavailable:
      description: >-
        The agent cannot do this now; a later attempt may succeed. Without a quorum nothing can be
        changed. Until a starting agent has loaded its state, it answers only status, health and
        the operations below /v1/cluster.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    UnknownOutcome:
      description: >-
        The outcome is unknown, since there was no answer in time. The change may have been made, or
        may still be made. The code is "unknown_outcome".
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
  schemas:
    Subnet:
      type: string
      description: A network in prefix notation; all bits after the prefix are zero.
      format: subnet
      minLength: 4
      maxLength: 49
      pattern: "^[0-9A-Fa-f.:]+/[0-9]{1,3}$"

# Names for the schemas of some texts in requests, and which fields get them.
x-texts:
  DomainName:
    fields: {rule: domainName}
    description: >-
      A domain name in presentation form (RFC 1035 section 5.1). In requests, letters outside ASCII
      are converted as IDNA demands (RFC 5891).
  Address:
    fields: {rule: address}
    description: >-
      An IPv4 or IPv6 address.
  NetworkReference:
    fields: {rule: network}
    description: >-
      A network by its declared name, or its prefix without bits behind the prefix.
  ProviderName:
    fields: {name: provider}
    description: >-
      The provider's name in the settings. "pipam" stands for pipam's own name server, "settings"
      for settings that wait for approval.
  RoutingDomain:
    fields: {name: routing_domain}
    description: >-
      A routing domain, in which each address is unique; "global" by default.
  NodeReference:
    fields: {name: node, length: 255}
    description: >-
      The name or id of a node.
  ClaimKey:
    fields: {name: key, length: 128}
    description: >-
      The key that holds an address: a MAC address, or any text.

# Responses that differ from the usual ones, by operation.
x-responses:
  getHealth:
    "503":
      description: At least one check failed, or the agent cannot answer now.
      content:
        application/json:
          schema:
            anyOf:
              - $ref: "#/components/schemas/HealthAnswer"
              - $ref: "#/components/schemas/Error"
  getEvents:
    "410":
      $ref: "#/components/responses/Gone"
  getDocument:
    "200":
      description: The document in OpenAPI 3.1.
      content:
        application/yaml:
          schema:
            type: object
