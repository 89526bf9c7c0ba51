// The answers of the control API, as far as the page reads them. /v1/openapi.yaml has them whole.

/**
 * @typedef {{user: string, may_look: boolean, may_change: boolean}} Session
 *
 * @typedef {object} Problem
 * @property {string} about
 * @property {string} message
 * @property {string} remedy
 * @property {string} [severity]
 * @property {{guest?: number}} [subject]
 *
 * @typedef {object} Status
 * @property {string} host
 * @property {string} version
 * @property {Problem[]} problems
 * @property {Problem[]} [notices]
 * @property {{running: number, named: number, left_out: number}} [guests]
 * @property {{name: string, server: string, state: string}[]} providers
 *
 * @typedef {{name: string, records: number, is_reverse: boolean}} Zone
 * @typedef {{name: string, is_member: boolean, is_leader: boolean, addresses: string[],
 *   guests: number}} Host
 *
 * @typedef {object} GuestSummary
 * @property {number} vmid
 * @property {string} type
 * @property {string} node
 * @property {string} status
 * @property {string} [name]
 * @property {boolean} is_gone
 * @property {string[]} names
 * @property {string[]} addresses
 * @property {string[]} unpublished_addresses
 * @property {string[]} tags
 * @property {string} [reason]
 *
 * @typedef {object} GuestItem A name or an address of a guest.
 * @property {string} value
 * @property {string} origin
 * @property {string} [interface]
 * @property {number} [since]
 * @property {boolean} is_published
 * @property {string} [reason]
 *
 * @typedef {object} GuestInterface
 * @property {string} key
 * @property {string} [mac]
 * @property {string} [bridge]
 * @property {number} [vlan]
 * @property {string[]} [path]
 * @property {string[]} [uplinks]
 * @property {string} [drift]
 * @property {{address: string, evidence: string, since: number, reason?: string}[]} [heard]
 *
 * @typedef {object} Guest
 * @property {number} vmid
 * @property {string} type
 * @property {string} node
 * @property {string} status
 * @property {string} [name]
 * @property {string} [host_name]
 * @property {string} [pool]
 * @property {string[]} tags
 * @property {boolean} is_gone
 * @property {boolean} [is_hidden]
 * @property {GuestInterface[]} interfaces
 * @property {GuestItem[]} names
 * @property {GuestItem[]} addresses
 * @property {Problem} [problem]
 *
 * @typedef {{time: number, user?: string, login?: string, cause: string, comment?: string,
 *   subject: string, from: string[], to: string[]}} Change
 *
 * @typedef {object} Holder
 * @property {string} kind
 * @property {string} name
 * @property {string} evidence
 * @property {number} [since]
 * @property {number} [vmid]
 * @property {string} [status]
 *
 * @typedef {object} Row An address, or a gap up to `last`.
 * @property {string} address
 * @property {string} routing_domain
 * @property {string} [last]
 * @property {number} count
 * @property {Holder} [holder]
 * @property {Holder[]} others
 * @property {boolean} is_conflict
 *
 * @typedef {object} Network
 * @property {string} prefix
 * @property {string} routing_domain
 * @property {string} [name]
 * @property {string} [description]
 * @property {string[]} bridges
 * @property {number} [vlan]
 * @property {string} [domain]
 * @property {string} [gateway]
 * @property {{first: string, last: string}[]} ranges
 * @property {number} size
 * @property {number} used
 * @property {number} available
 * @property {number} conflicts
 *
 * @typedef {{name: string, type: string, data: string[], is_provisioned: boolean,
 *   version?: number}} OwnRecord
 * @typedef {{guests: GuestSummary[], addresses: Row[], networks: Network[], records: OwnRecord[],
 *   guest_count: number, is_cut: boolean}} Found
 *
 * @typedef {{action?: string, name: string, type: string, from: string[], to: string[]}} Step
 * @typedef {{outcome: string, differences: Step[],
 *   findings: {message: string}[]}} RecordChange
 *
 * @typedef {object} Plan
 * @property {string} provider
 * @property {string} zone
 * @property {boolean} is_approved
 * @property {{steps: Step[]}[]} groups
 * @property {{steps: Step[]}[]} held
 * @property {string} [brake]
 * @property {string} [problem]
 * @property {{name: string, type: string, reason: string}[]} conflicts
 *
 * @typedef {{name: string, type: string, master?: string}} Link
 * @typedef {{vmid: number, name?: string, key: string, bridge?: string, vlan?: number,
 *   uplinks: string[], drift?: string}} Attachment
 * @typedef {{name: string, is_reported: boolean, has_pending_changes: boolean, links: Link[],
 *   interfaces: Attachment[], groups: {bridge?: string, vlan?: number, count: number}[]}} HostLinks
 *
 * @typedef {object} Place What a view gets.
 * @property {string} name The part of the path after the view's own.
 * @property {URLSearchParams} query
 * @property {Session} session
 * @property {() => void} refresh Shows the view again after a change.
 */

export {};
