import AgentStatus
import Control
package import ControlServing
import DNSWire
import Nameserver
import Records
package import SmartProxy
import StateStorage

/// Collects the agent's metrics for Prometheus.
package struct AgentMetrics: Sendable {
    let survey: ProblemSurvey
    let proxyLog: RequestLog
    private let backups: BackupWatch?

    package init(_ survey: ProblemSurvey, proxyLog: RequestLog, backups: BackupWatch?) {
        self.survey = survey
        self.proxyLog = proxyLog
        self.backups = backups
    }

    /// The present values of all metrics. No provider is asked for them.
    package func metrics() async -> [MetricFamily] {
        let overview = await survey.overview(thrift: 50)
        let parts = overview.parts
        let view = overview.state
        return agentMetrics(parts, view) + sourceMetrics(parts) + providerMetrics(parts, view)
            + (survey.counters.statistics().map(Self.answerMetrics) ?? [])
            + (survey.counters.transfers().map(Self.transferMetrics) ?? [])
            + (survey.counters.transports().map(Self.transportMetrics) ?? [])
            + (survey.counters.dnstap().map(Self.dnstapMetrics) ?? [])
            + Self.certificateMetrics(parts)
            + signingMetrics(overview.signing) + comparisonMetrics()
            + (await healthMetrics(overview)) + (await backupMetrics())
            + (parts.smartProxy == nil ? [] : await provisioningMetrics())
    }

    private func agentMetrics(
        _ parts: PartStatus.Values, _ view: StateView
    ) -> [MetricFamily] {
        [
            .gauge(
                "pipam_build_info", "The version that runs.", by: "version",
                [(PipamVersion.text, 1)]),
            .gauge(
                "pipam_start_time_seconds", "When the agent started, in seconds since 1970.",
                parts.startedSeconds),
            .gauge(
                "pipam_time_seconds", "What this host's clock says, in seconds since 1970.",
                survey.store.clock()),
            .gauge("pipam_state_index", "The index of the last log entry applied.", view.index),
            .gauge("pipam_guests", "Guests that are known.", view.guests),
            .gauge("pipam_zones", "Zones that are served.", view.zones),
            .gauge(
                "pipam_publishing_paused", "1 while nothing is written to providers.",
                view.isPaused ? 1 : 0),
            .gauge(
                "pipam_zone_held_sets", "Record sets that the brake holds back in our zones.",
                by: "zone", view.braked.map { ($0.zone, $0.count) }),
        ]
    }

    private func backupMetrics() async -> [MetricFamily] {
        guard let status = await backups?.status else { return [] }
        return [
            .gauge(
                "pipam_backup_last_success_timestamp_seconds",
                "When this host made its newest backup of this cluster; 0 if never.",
                status.newestAt ?? 0)
        ]
    }

    private func sourceMetrics(_ parts: PartStatus.Values) -> [MetricFamily] {
        let source = parts.source
        return [
            .counter(
                "pipam_collections_total", "Polls of Proxmox, by outcome.", by: "outcome",
                [("success", source.collections), ("failure", source.failures)]),
            .gauge(
                "pipam_collection_last_success_timestamp_seconds",
                "When the last poll of Proxmox finished; 0 if never.",
                source.lastSuccessSeconds ?? 0),
            .gauge(
                "pipam_collection_problems", "Problems in the last full poll of Proxmox.",
                source.problems.count + source.gaps.count),
        ]
    }

    private func providerMetrics(_ parts: PartStatus.Values, _ view: StateView) -> [MetricFamily] {
        let providers = parts.providers.values.sorted { $0.name < $1.name }
        return [
            .gauge(
                "pipam_provider_up", "1 if the provider answered the last request.", by: "provider",
                providers.map {
                    ($0.name, $0.failure == nil && $0.lastSuccessSeconds != nil ? 1 : 0)
                }),
            .gauge(
                "pipam_provider_owed_sets",
                "Record sets that are not known to be up to date at the provider.", by: "provider",
                providers.map { ($0.name, view.pendingWrites[$0.name] ?? 0) }),
            .gauge(
                "pipam_provider_conflicts", "Record sets in conflict with others'.", by: "provider",
                providers.map { ($0.name, $0.count(.conflict)) }),
            .gauge(
                "pipam_provider_held_sets", "Record sets that the brake holds back.",
                by: "provider", providers.map { ($0.name, $0.count(.held)) }),
            .gauge(
                "pipam_provider_drifted_sets", "Differences that the last comparison found.",
                by: "provider", providers.map { ($0.name, $0.count(.drifted)) }),
            .counter(
                "pipam_provider_written_sets_total", "Record sets written or removed.",
                by: "provider", providers.map { ($0.name, $0.written) }),
            .gauge(
                "pipam_provider_last_success_timestamp_seconds",
                "When the provider was last compared or written; 0 if never.", by: "provider",
                providers.map { ($0.name, $0.lastSuccessSeconds ?? 0) }),
        ]
    }

    private static func answerMetrics(_ statistics: AnswerStatistics) -> [MetricFamily] {
        let codes = statistics.codes.sorted { $0.key.rawValue < $1.key.rawValue }
        let types = statistics.types.sorted { $0.key < $1.key }.map { ($0.metricName, $1) }
        let zones = statistics.zones.sorted { $0.key < $1.key }.map { ("\($0)", $1) }
        return [
            .counter(
                "pipam_dns_responses_total", "DNS answers by response code.", by: "rcode",
                codes.map { ("\($0.key)", $0.value) }),
            .counter(
                "pipam_dns_queries_total", "DNS queries by type.", by: "type",
                types + [("other", statistics.otherTypes)]),
            .counter("pipam_dns_truncated_total", "DNS answers with TC set.", statistics.truncated),
            .counter(
                "pipam_dns_dropped_total", "DNS messages without an answer.", statistics.dropped),
            .counter(
                "pipam_dns_zone_responses_total", "DNS answers by zone.", by: "zone",
                zones + [("other", statistics.otherZones)]),
            .counter(
                "pipam_dns_limited_total", "DNS answers that the rate limit held back.",
                statistics.limited),
            .counter(
                "pipam_dns_slipped_total", "DNS answers that the rate limit sent without records.",
                statistics.slipped),
            .counter(
                "pipam_dns_known_clients_total", "DNS queries with a valid cookie.",
                statistics.knownClients),
        ]
    }
}

extension AgentMetrics {
    private static func transportMetrics(
        _ transports: [Transport: TransportStatistics]
    ) -> [MetricFamily] {
        let sorted = transports.sorted { $0.key.rawValue < $1.key.rawValue }
            .map { ($0.rawValue.lowercased(), $1) }
        let connections = sorted.compactMap { name, counts in
            counts.connections.map { (name, $0) }
        }
        return [
            .counter(
                "pipam_dns_transport_responses_total", "DNS answers by transport.", by: "transport",
                sorted.map { ($0, $1.answers) }),
            .gauge(
                "pipam_dns_connections", "Connections of DNS clients.", by: "transport",
                connections.map { ($0, $1.open) }),
            .counter(
                "pipam_dns_connections_total", "Connections of DNS clients so far.",
                by: "transport", connections.map { ($0, $1.accepted) }),
            .counter(
                "pipam_dns_connections_refused_total",
                "Connections refused at the limit, or for lack of a certificate.", by: "transport",
                connections.map { ($0, $1.refused) }),
            .counter(
                "pipam_dns_tls_handshakes_failed_total",
                "TLS connections that ended before their handshake did.",
                transports[.tls]?.connections?.failedHandshakes ?? 0),
        ]
    }

    private static func dnstapMetrics(_ statistics: DnstapStatistics) -> [MetricFamily] {
        [
            .counter(
                "pipam_dns_dnstap_messages_total", "Messages of dnstap by outcome.", by: "outcome",
                [("written", statistics.written), ("lost", statistics.lost)]),
            .gauge(
                "pipam_dns_dnstap_read", "1 if somebody reads dnstap.",
                statistics.isRead ? 1 : 0),
        ]
    }

    private static func certificateMetrics(_ parts: PartStatus.Values) -> [MetricFamily] {
        guard let dates = parts.certificate?.dates else { return [] }
        return [
            .gauge(
                "pipam_dns_tls_certificate_expiry_timestamp_seconds",
                "When the certificate for DNS over TLS expires, in seconds since 1970.",
                dates.notAfterSeconds)
        ]
    }

    private static func transferMetrics(_ transfers: TransferStatistics) -> [MetricFamily] {
        let counts = { (names: KeyValuePairs<TransferEvent, String>) in
            names.map { ($0.value, transfers.events[$0.key] ?? 0) }
        }
        let serials = transfers.secondaries.flatMap { secondary in
            secondary.heard.sorted { $0.key < $1.key }.map { zone, serial in
                MetricFamily.Sample(
                    Double(serial.number),
                    labels: ["secondary": "\(secondary.endpoint)", "zone": "\(zone)"])
            }
        }
        return [
            .counter(
                "pipam_dns_transfers_total", "Requests for transfers by outcome.", by: "outcome",
                counts([
                    .wholeZone: "whole", .changes: "changes", .onlySerial: "serial",
                    .refused: "refused", .badSignature: "bad_signature",
                ])),
            .gauge(
                "pipam_dns_transfers_running", "Zone transfers in progress.", transfers.underWay),
            .counter(
                "pipam_dns_notices_total", "NOTIFY messages by outcome.", by: "outcome",
                counts([
                    .notify: "sent", .notifyHeard: "heard", .notifyLost: "lost",
                    .notifyRefused: "refused",
                ])),
            MetricFamily(
                "pipam_dns_secondary_serial",
                help: "The last serial of a zone whose NOTIFY a secondary answered.",
                kind: .gauge, samples: serials),
            .gauge(
                "pipam_dns_secondary_unheard_zones",
                "Zones whose NOTIFY a secondary has not answered yet.", by: "secondary",
                transfers.secondaries.map { ("\($0.endpoint)", $0.unheardZones) }),
        ]
    }
}

extension MetricFamily {
    /// A metric with one value that may fall.
    static func gauge(_ name: String, _ help: String, _ value: some BinaryInteger) -> Self {
        Self(name, help: help, kind: .gauge, samples: [.init(Double(value))])
    }

    /// A gauge with one sample for each value of `label`.
    static func gauge(
        _ name: String, _ help: String, by label: String, _ values: [(String, some BinaryInteger)]
    ) -> Self {
        let samples = values.map { Sample(Double($1), labels: [label: $0]) }
        return Self(name, help: help, kind: .gauge, samples: samples)
    }

    /// A metric with one value that only rises.
    static func counter(_ name: String, _ help: String, _ value: some BinaryInteger) -> Self {
        Self(name, help: help, kind: .counter, samples: [.init(Double(value))])
    }

    /// A counter with one sample for each value of `label`.
    static func counter(
        _ name: String, _ help: String, by label: String, _ values: [(String, some BinaryInteger)]
    ) -> Self {
        let samples = values.map { Sample(Double($1), labels: [label: $0]) }
        return Self(name, help: help, kind: .counter, samples: samples)
    }
}

extension RecordType {
    /// The type's mnemonic. 255 is a query for all types (RFC 1035 section 3.2.3).
    fileprivate var metricName: String { rawValue == 255 ? "ANY" : description }
}
