import AgentStatus
import ClusterMembership
import Control
package import ControlServing
import DNSWire
import Nameserver
import Records
import SmartProxy
import ZonePublishing
import Zones

/// Collects the agent's metrics for Prometheus.
package struct AgentMetrics: Sendable {
    let store: ControlStore
    let cluster: ClusterRuntime?
    let counters: NameServerCounters
    let signing: SigningServices
    let comparison: ComparisonResults
    let proxyLog: RequestLog
    let survey: ProblemSurvey
    let health: HealthOperations

    /// The present values of all metrics. No provider is asked for them.
    package func metrics() async -> [MetricFamily] {
        let overview = await survey.overview(thrift: 50)
        let (parts, view) = (overview.parts, overview.state)
        return agentMetrics(parts, view) + sourceMetrics(parts) + providerMetrics(parts, view)
            + (counters.statistics().map(Self.answerMetrics) ?? [])
            + (counters.transfers().map(Self.transferMetrics) ?? [])
            + (counters.transports().map(Self.transportMetrics) ?? [])
            + (counters.dnstap().map(Self.dnstapMetrics) ?? []) + Self.certificateMetrics(parts)
            + signingMetrics(overview.signing) + comparisonMetrics()
            + (await healthMetrics(overview))
            + (parts.smartProxy == nil ? [] : await provisioningMetrics())
    }

    private func agentMetrics(
        _ parts: PartStatus.Values, _ view: StateView
    ) -> [MetricFamily] {
        [
            MetricFamily(
                "pipam_build_info", help: "The version that runs.", kind: .gauge,
                samples: [.init(1, labels: [.init("version", PipamVersion.text)])]),
            .gauge(
                "pipam_start_time_seconds", "When the agent started, in seconds since 1970.",
                Double(parts.startedSeconds)),
            .gauge(
                "pipam_time_seconds", "What this host's clock says, in seconds since 1970.",
                Double(store.clock())),
            .gauge(
                "pipam_state_index",
                "The index of the last log entry applied.", Double(view.index)),
            .gauge("pipam_guests", "Guests that are known.", Double(view.guests)),
            .gauge("pipam_zones", "Zones that are served.", Double(view.zones)),
            .gauge(
                "pipam_publishing_paused", "1 while nothing is written to providers.",
                view.isPaused ? 1 : 0),
            MetricFamily(
                "pipam_zone_held_sets", help: "Record sets that the brake holds back in our zones.",
                kind: .gauge,
                samples: view.braked.map {
                    .init(Double($0.count), labels: [.init("zone", $0.zone)])
                }
            ),
        ]
    }

    private func sourceMetrics(_ parts: PartStatus.Values) -> [MetricFamily] {
        let source = parts.source
        return [
            MetricFamily(
                "pipam_collections_total", help: "Polls of Proxmox, by outcome.",
                kind: .counter,
                samples: [
                    .init(Double(source.collections), labels: [.init("outcome", "success")]),
                    .init(Double(source.failures), labels: [.init("outcome", "failure")]),
                ]),
            .gauge(
                "pipam_collection_last_success_timestamp_seconds",
                "When the last poll of Proxmox finished; 0 if never.",
                Double(source.lastSuccessSeconds ?? 0)),
            .gauge(
                "pipam_collection_problems", "Problems in the last full poll of Proxmox.",
                Double(source.problems.count + source.gaps.count)),
        ]
    }

    private func providerMetrics(
        _ parts: PartStatus.Values, _ view: StateView
    ) -> [MetricFamily] {
        let providers = parts.providers.values.sorted { $0.name < $1.name }
        let family = {
            (
                name: String, help: String, kind: MetricFamily.Kind,
                value: (ProviderStatus) -> Double
            )
            in
            MetricFamily(
                name, help: help, kind: kind,
                samples: providers.map { .init(value($0), labels: [.init("provider", $0.name)]) })
        }
        return [
            family("pipam_provider_up", "1 if the provider answered the last request.", .gauge) {
                $0.failure == nil && $0.lastSuccessSeconds != nil ? 1 : 0
            },
            family(
                "pipam_provider_owed_sets",
                "Record sets that are not known to be up to date at "
                    + "the provider.", .gauge
            ) {
                Double(view.pendingWrites[$0.name] ?? 0)
            },
            family("pipam_provider_conflicts", "Record sets in conflict with others'.", .gauge) {
                Double($0.count(.conflict))
            },
            family("pipam_provider_held_sets", "Record sets that the brake holds back.", .gauge) {
                Double($0.count(.held))
            },
            family(
                "pipam_provider_drifted_sets", "Differences that the last comparison found.", .gauge
            ) { Double($0.count(.drifted)) },
            family("pipam_provider_written_sets_total", "Record sets written or removed.", .counter)
            {
                Double($0.written)
            },
            family(
                "pipam_provider_last_success_timestamp_seconds",
                "When the provider was last compared or written; 0 if never.", .gauge
            ) { Double($0.lastSuccessSeconds ?? 0) },
        ]
    }

    private static func answerMetrics(_ statistics: AnswerStatistics) -> [MetricFamily] {
        [
            MetricFamily(
                "pipam_dns_responses_total", help: "DNS answers by response code.", kind: .counter,
                samples: statistics.codes.sorted { $0.key.rawValue < $1.key.rawValue }.map {
                    .init(Double($0.value), labels: [.init("rcode", "\($0.key)")])
                }),
            MetricFamily(
                "pipam_dns_queries_total", help: "DNS queries by type.", kind: .counter,
                samples: statistics.types.sorted { $0.key < $1.key }.map {
                    .init(Double($0.value), labels: [.init("type", $0.key.metricName)])
                } + [.init(Double(statistics.otherTypes), labels: [.init("type", "other")])]),
            .counter(
                "pipam_dns_truncated_total", "DNS answers with TC set.",
                Double(statistics.truncated)),
            .counter(
                "pipam_dns_dropped_total", "DNS messages without an answer.",
                Double(statistics.dropped)),
            MetricFamily(
                "pipam_dns_zone_responses_total", help: "DNS answers by zone.", kind: .counter,
                samples: statistics.zones.sorted { $0.key < $1.key }.map {
                    .init(Double($0.value), labels: [.init("zone", "\($0.key)")])
                } + [.init(Double(statistics.otherZones), labels: [.init("zone", "other")])]),
            .counter(
                "pipam_dns_limited_total", "DNS answers that the rate limit held back.",
                Double(statistics.limited)),
            .counter(
                "pipam_dns_slipped_total", "DNS answers that the rate limit sent without records.",
                Double(statistics.slipped)),
            .counter(
                "pipam_dns_known_clients_total", "DNS queries with a valid cookie.",
                Double(statistics.knownClients)),
        ]
    }
}

extension AgentMetrics {
    private static func transportMetrics(
        _ transports: [Transport: TransportStatistics]
    ) -> [MetricFamily] {
        let sorted = transports.sorted { $0.key.rawValue < $1.key.rawValue }
        let family = {
            (
                name: String, help: String, kind: MetricFamily.Kind,
                value: (TransportStatistics) -> Double?
            )
            in
            MetricFamily(
                name, help: help, kind: kind,
                samples: sorted.compactMap { transport, statistics in
                    value(statistics).map {
                        .init($0, labels: [.init("transport", transport.rawValue.lowercased())])
                    }
                })
        }
        return [
            family("pipam_dns_transport_responses_total", "DNS answers by transport.", .counter) {
                Double($0.answers)
            },
            family("pipam_dns_connections", "Connections of DNS clients.", .gauge) {
                $0.connections.map { Double($0.open) }
            },
            family(
                "pipam_dns_connections_total", "Connections of DNS clients so far.", .counter
            ) { $0.connections.map { Double($0.accepted) } },
            family(
                "pipam_dns_connections_refused_total",
                "Connections refused at the limit, or for lack of a certificate.", .counter
            ) { $0.connections.map { Double($0.refused) } },
            .counter(
                "pipam_dns_tls_handshakes_failed_total",
                "TLS connections that ended before their handshake did.",
                Double(transports[.tls]?.connections?.failedHandshakes ?? 0)),
        ]
    }

    private static func dnstapMetrics(_ statistics: DnstapStatistics) -> [MetricFamily] {
        [
            MetricFamily(
                "pipam_dns_dnstap_messages_total", help: "Messages of dnstap by outcome.",
                kind: .counter,
                samples: [
                    .init(Double(statistics.written), labels: [.init("outcome", "written")]),
                    .init(Double(statistics.lost), labels: [.init("outcome", "lost")]),
                ]),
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
                Double(dates.notAfterSeconds))
        ]
    }

    private static func transferMetrics(_ transfers: TransferStatistics) -> [MetricFamily] {
        let samples = { (label: String, names: [(TransferEvent, String)]) in
            names.map { event, name in
                MetricFamily.Sample(
                    Double(transfers.events[event] ?? 0), labels: [.init(label, name)])
            }
        }
        let serials = transfers.secondaries.flatMap { secondary in
            secondary.heard.sorted { $0.key < $1.key }.map { zone, serial in
                MetricFamily.Sample(
                    Double(serial.number),
                    labels: [
                        .init("secondary", "\(secondary.endpoint)"), .init("zone", "\(zone)"),
                    ])
            }
        }
        return [
            MetricFamily(
                "pipam_dns_transfers_total", help: "Requests for transfers by outcome.",
                kind: .counter,
                samples: samples(
                    "outcome",
                    [
                        (.wholeZone, "whole"), (.changes, "changes"), (.onlySerial, "serial"),
                        (.refused, "refused"), (.badSignature, "bad_signature"),
                    ])),
            .gauge(
                "pipam_dns_transfers_running", "Zone transfers in progress.",
                Double(transfers.underWay)),
            MetricFamily(
                "pipam_dns_notices_total", help: "NOTIFY messages by outcome.",
                kind: .counter,
                samples: samples(
                    "outcome",
                    [
                        (.notify, "sent"), (.notifyHeard, "heard"), (.notifyLost, "lost"),
                        (.notifyRefused, "refused"),
                    ])),
            MetricFamily(
                "pipam_dns_secondary_serial",
                help: "The last serial of a zone whose NOTIFY a secondary answered.",
                kind: .gauge, samples: serials),
            MetricFamily(
                "pipam_dns_secondary_unheard_zones",
                help: "Zones whose NOTIFY a secondary has not answered yet.", kind: .gauge,
                samples: transfers.secondaries.map {
                    .init(
                        Double($0.unheardZones), labels: [.init("secondary", "\($0.endpoint)")])
                }),
        ]
    }
}

extension MetricFamily {
    /// A metric with one value that may fall.
    static func gauge(_ name: String, _ help: String, _ value: Double) -> MetricFamily {
        MetricFamily(name, help: help, kind: .gauge, samples: [.init(value)])
    }

    /// A metric with one value that only rises.
    static func counter(
        _ name: String, _ help: String, _ value: Double
    ) -> MetricFamily {
        MetricFamily(name, help: help, kind: .counter, samples: [.init(value)])
    }
}

extension RecordType {
    /// The type's mnemonic. 255 is a query for all types (RFC 1035 section 3.2.3).
    fileprivate var metricName: String { rawValue == 255 ? "ANY" : description }
}
