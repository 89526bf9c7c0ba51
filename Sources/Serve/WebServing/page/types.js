// The answers of the control API, as far as the page reads them. Each type has the name of its
// schema in openapi.yaml, and Tests/Scenarios/page/page_modules.py compares the two.

/**
 * @typedef {{about: string, message: string, remedy: string, code?: string, severity?: string,
 *   subject?: ProblemSubject, action?: ProblemAction, title?: string, subjects?: string[],
 *   is_muted?: boolean}} ReportedProblem
 * @typedef {{mutes: MutedCode[]}} ProblemListAnswer
 * @typedef {{code: string, title: string, subjects: string[]}} MutedCode
 * @typedef {{guest?: number, host?: string, zone?: string, provider?: string,
 *   secondary?: string}} ProblemSubject
 * @typedef {{kind: string, network?: string, prefix?: string, routing_domain?: string,
 *   domain?: string, address?: string, new_address?: string}} ProblemAction
 * @typedef {{host: string, version: string, problems: ReportedProblem[],
 *   notices?: ReportedProblem[], guests?: GuestCount, providers: Provider[],
 *   muted?: ReportedProblem[], mutes?: number}} StatusAnswer
 * @typedef {{running: number, named: number}} GuestCount
 * @typedef {{name: string, server: string, state: string}} Provider
 * @typedef {{hosts: HostSummary[]}} HostListAnswer
 * @typedef {{name: string, is_member: boolean, state?: string, addresses: string[],
 *   guests: number}} HostSummary
 * @typedef {{zones: ZoneSummary[]}} ZoneListAnswer
 * @typedef {{name: string, records: number, is_reverse: boolean}} ZoneSummary
 */

/**
 * @typedef {{guests: GuestSummary[]}} GuestListAnswer
 * @typedef {{vmid: number, type: string, node: string, status: string, name?: string,
 *   is_gone: boolean, is_hidden?: boolean, names: string[], addresses: string[],
 *   unpublished_addresses?: string[], macs?: string[], vlans?: number[], tags?: string[],
 *   aliases?: string[], pool?: string, reason?: string, code?: string,
 *   link?: string}} GuestSummary
 * @typedef {{vmid: number, type: string, node: string, status: string, name?: string,
 *   host_name?: string, pool?: string, tags: string[], is_gone: boolean, is_hidden?: boolean,
 *   is_template: boolean, virtual_cpus: number, memory_bytes: number, disk_bytes: number,
 *   interfaces: GuestInterface[], names: GuestItem[], addresses: GuestItem[],
 *   duplicates?: TopologyDuplicate[], problem?: ReportedProblem,
 *   overrides?: GuestOverrides, note?: string, link?: string, fingerprint?: number}} GuestAnswer
 * @typedef {{name?: string, aliases: string[], addresses: string[], link?: string}} GuestOverrides
 * @typedef {{value: string, origin: string, interface?: string, since?: number,
 *   is_published: boolean, reason?: string, zone?: string, records: GuestRecord[],
 *   providers: EntryState[]}} GuestItem
 * @typedef {{name: string, type: string, ttl: number, data: string}} GuestRecord
 * @typedef {{provider: string, state: string, reason?: string}} EntryState
 * @typedef {{key: string, mac?: string, bridge?: string, vlan?: number, path?: string[],
 *   uplinks?: string[], drift?: string, heard?: HeardAddress[], name?: string, trunks?: string[],
 *   routing_domain: string, question?: AskedAddresses}} GuestInterface
 * @typedef {{addresses: string[], answer: string, time: number}} AskedAddresses
 * @typedef {{address: string, evidence: string, since: number, reason?: string,
 *   vlan?: number}} HeardAddress
 * @typedef {{names: string[], edit?: EditReport}} GuestHideAnswer
 */

/**
 * @typedef {{networks: NetworkSummary[]}} NetworkListAnswer
 * @typedef {{prefix: string, routing_domain: string, name?: string, description?: string,
 *   is_declared: boolean, is_added?: boolean, no_names?: boolean, bridges: string[],
 *   vlan?: number, domain?: string, gateway?: string, name_servers: string[],
 *   ranges: AddressRange[], dhcp?: AddressRange[], size: number, used: number,
 *   available: number, conflicts: number, fingerprint?: number}} NetworkSummary
 * @typedef {{first: string, last: string}} AddressRange
 * @typedef {{network: NetworkSummary, conflicts: AddressRow[], rows: AddressRow[],
 *   next?: string, unheard?: string[]}} NetworkAnswer
 * @typedef {{address: string, routing_domain: string, last?: string, count: number,
 *   holder?: AddressHolder, others: AddressHolder[], is_conflict: boolean}} AddressRow
 * @typedef {{kind: string, name: string, evidence: string, since?: number, vmid?: number,
 *   status?: string, mac?: string, note?: string, aliases?: string[], link?: string,
 *   fingerprint?: number, fence?: number, key?: string}} AddressHolder
 * @typedef {{outcome: string, name: string, prefix: string, network?: NetworkSummary,
 *   named_guests: number, held?: HeldSettings, edit?: EditReport}} NetworkChangeAnswer
 * @typedef {{host: string, asked: number, total: number, next?: string,
 *   devices: ScannedDevice[], proxies: string[]}} NetworkScanAnswer
 * @typedef {{address: string, mac: string}} ScannedDevice
 * @typedef {{claims: AddressClaim[]}} AddressListAnswer
 * @typedef {{address: string, subnet: string, key: string, fence: number,
 *   user?: string}} AddressClaim
 * @typedef {{address?: string}} AddressReleaseAnswer
 * @typedef {{ipconfig: string, net: string, bridge?: string, vlan?: number,
 *   gateway?: string}} GuestNetworkSettings
 */

/**
 * @typedef {{guests: GuestSummary[], addresses: AddressRow[], networks: NetworkSummary[],
 *   records: FoundRecord[], hosts?: HostSummary[], order?: string[], guest_count: number,
 *   is_cut: boolean}} SearchAnswer
 * @typedef {{name: string, type: string, data: string[], is_provisioned: boolean,
 *   key?: string, covered_by?: string, last_written?: number,
 *   version?: number, comment?: string}} FoundRecord
 * @typedef {{records: RecordItem[]}} RecordListAnswer
 * @typedef {{ttl: number}} RecordItem
 * @typedef {{index: number, outcome: string, differences: RecordDifference[],
 *   findings: RecordRemark[], edit?: EditReport,
 *   removed: number}} RecordChangeAnswer
 * @typedef {{name: string, type: string, from: string[], to: string[]}} RecordDifference
 * @typedef {{message: string}} RecordRemark
 * @typedef {{index: number, outcome: string, changes: EditChange[], further_changes: number,
 *   warnings: string[], address?: string, tables?: ImportedTable[], edit?: EditReport,
 *   guest?: GuestNetworkSettings}} EditAnswer
 * @typedef {{place: string, columns: ImportedColumn[]}} ImportedTable
 * @typedef {{id: string, title: string, role: string}} ImportedColumn
 * @typedef {{subject: string, from: string[], to: string[]}} EditChange
 * @typedef {{lines: string[], undo?: number, warnings?: string[], fingerprint?: number}} EditReport
 * @typedef {{items: HistoryItem[], gaps: HistoryGap[], is_cut: boolean,
 *   undoable?: number[], unlisted?: UnlistedChanges[]}} HistoryAnswer
 * @typedef {{index: number, count: number}} UnlistedChanges
 * @typedef {{index: number, time: number, host: string, user?: string, login?: string,
 *   cause: string, comment?: string, subject: string, from: string[], to: string[],
 *   kind: string, name?: string, address?: string, guest?: number}} HistoryItem
 * @typedef {{time: number}} HistoryGap
 */

/**
 * @typedef {{plans: ZonePlan[], settings?: HeldSettings, fingerprint?: number}} PlanAnswer
 * @typedef {{provider: string, zone: string, is_approved: boolean, groups: StepGroup[],
 *   held: StepGroup[], brake?: string, problem?: string, conflicts: Conflict[],
 *   warnings: string[]}} ZonePlan
 * @typedef {{steps: Step[]}} StepGroup
 * @typedef {{action: string, name: string, type: string, from: string[], to: string[]}} Step
 * @typedef {{name: string, type: string, reason: string, provider: string, zone: string,
 *   standing: string[]}} Conflict
 * @typedef {{conflicts: Conflict[]}} ConflictListAnswer
 * @typedef {{names: number, first: HeldName[], addresses?: HeldAddress[]}} HeldSettings
 * @typedef {{name: string, address: string}} HeldAddress
 * @typedef {{name: string, becomes?: string}} HeldName
 * @typedef {{zones: AppliedZone[]}} ApplyAnswer
 * @typedef {{provider: string, zone: string, done: number, left: number,
 *   problem?: string}} AppliedZone
 */

/**
 * @typedef {{hosts: TopologyHost[]}} TopologyAnswer
 * @typedef {{name: string, is_reported: boolean, has_pending_changes: boolean,
 *   links: TopologyLink[], interfaces: TopologyInterface[], groups?: TopologyGroup[]}} TopologyHost
 * @typedef {{name: string, type: string, master?: string}} TopologyLink
 * @typedef {{vmid: number, name?: string, key: string, bridge?: string, vlan?: number,
 *   uplinks: string[], drift?: string}} TopologyInterface
 * @typedef {{bridge?: string, vlan?: number, count: number}} TopologyGroup
 * @typedef {{address: string, is_in_use_twice: boolean,
 *   holders: TopologyHolder[]}} TopologyDuplicate
 * @typedef {{vmid: number, name?: string}} TopologyHolder
 */

export {};
