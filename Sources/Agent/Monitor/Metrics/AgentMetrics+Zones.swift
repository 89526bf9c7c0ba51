import ClusterState
import Control
import ControlServing
import SmartProxy
import StateStorage
import ZonePublishing
import Zones

extension AgentMetrics {
    /// Metrics of signed zones. They are the same on every node, except for the signatures, which
    /// are counted since the agent's start.
    func signingMetrics(_ signingHealth: SigningHealth) -> [MetricFamily] {
        let zones = signingHealth.zones.map { ("\($0.apex)", $0) }
        let made = survey.signing.results.signaturesPublished.sorted { $0.key < $1.key }
        return [
            .gauge(
                "pipam_signed_zones", "Zones that are served signed.",
                signingHealth.zones.count(where: \.isServed)),
            .gauge(
                "pipam_zone_signatures", "Signatures that a zone has.", by: "zone",
                zones.map { ($0, $1.signatures) }),
            .gauge(
                "pipam_zone_unsigned_sets", "Record sets that changed and are not signed yet.",
                by: "zone", zones.map { ($0, $1.waiting) }),
            .gauge(
                "pipam_zone_signature_expiry_timestamp_seconds",
                "When a zone's first signature expires, to the hour, in seconds since 1970.",
                by: "zone",
                zones.compactMap { name, zone in zone.expiresSeconds.map { (name, $0) } }),
            .gauge(
                "pipam_zone_key_rollover",
                "1 while a key of a zone is replaced, 2 while that waits for the parent zone.",
                by: "zone",
                zones.map { ($0, $1.parentTag != nil ? 2 : $1.isChangingKeys ? 1 : 0) }),
            Self.keyFamily(signingHealth.zones),
            .counter(
                "pipam_zone_signatures_made_total",
                "Signatures that were made of a zone, on whichever host, since the start.",
                by: "zone", made.map { ("\($0.key)", $0.value) }),
        ]
    }

    /// Metrics of the comparison of this node's zones with those of the other members.
    func comparisonMetrics() -> [MetricFamily] {
        let results = survey.comparison.current.values
        return [
            .gauge(
                "pipam_zones_confirmed",
                "Zones that matched those of most voters at the last comparison.",
                survey.comparison.confirmed),
            .gauge(
                "pipam_zones_withheld",
                "Zones kept from secondaries here, since most voters have something else.",
                results.count { $0.withheldSerial != nil }),
            .gauge(
                "pipam_zones_disputed",
                "Zones that differ between hosts without a majority for either.",
                results.count { $0.disputedSerial != nil }),
        ]
    }

    private static func keyFamily(_ zones: [SigningHealth.Zone]) -> MetricFamily {
        MetricFamily(
            "pipam_zone_keys", help: "Keys of a zone.", kind: .gauge,
            samples: zones.flatMap { zone in
                zone.keys.map { SigningKeyItem($0, of: zone.apex) }.map { key in
                    .init(
                        1,
                        labels: [
                            "zone": "\(zone.apex)", "tag": "\(key.tag)", "role": key.role.rawValue,
                            "algorithm": key.algorithm.rawValue, "stage": key.stage.rawValue,
                        ])
                }
            })
    }

    /// Metrics of Foreman's records and addresses, and of Smart Proxy requests to this host.
    func provisioningMetrics() async -> [MetricFamily] {
        let (records, reservations) = await survey.store.read { state in
            (state.zones.provisioned.count, state.reservations.count)
        }
        return [
            .gauge(
                "pipam_provisioned_record_sets", "Record sets that Foreman's hosts were given.",
                records),
            .gauge(
                "pipam_reserved_addresses", "Addresses reserved for Foreman's hosts.",
                reservations),
            MetricFamily(
                "pipam_smart_proxy_requests_total",
                help: "Requests to the Smart Proxy, by module and status.", kind: .counter,
                samples: proxyLog.counts.sorted { $0.key < $1.key }.map { kind, count in
                    .init(
                        Double(count), labels: ["module": kind.module, "status": "\(kind.status)"])
                }),
        ]
    }
}
