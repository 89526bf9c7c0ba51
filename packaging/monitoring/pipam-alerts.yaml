# Alerts on pipam, for Prometheus. Have every agent scraped (metrics.listen) under a job named pipam.
# Each alert leads to its entry in docs/TROUBLESHOOTING.md, which the package installs below
# /usr/share/doc/pipam.
groups:
  - name: pipam
    rules:
      - alert: PipamDown
        expr: >-
          up{job="pipam"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            pipam on {{ $labels.instance }} does not run
          description: >-
            Its name server gives no answer; the other hosts go on.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-agent-is-dead
      - alert: PipamNoMajority
        expr: >-
          pipam_cluster_leader_known == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} hears no majority of the cluster
          description: >-
            DNS goes on from what is known, and nothing can be changed.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#no-majority
      - alert: PipamLogNotWritable
        expr: >-
          pipam_log_writable == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            The log on {{ $labels.instance }} cannot be written
          description: >-
            As a rule the disk is full. DNS goes on.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-disk-is-full
      - alert: PipamCertificateEnding
        expr: >-
          pipam_cluster_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            The member certificate of {{ $labels.instance }} ends within {{ $value | humanizeDuration }}
          description: >-
            It should have been renewed long before. When it ends, the other members refuse the host.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#a-member-certificate-ends
      - alert: PipamTLSCertificateEnding
        expr: >-
          pipam_dns_tls_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            The certificate for DNS over TLS on {{ $labels.instance }} ends within {{ $value | humanizeDuration }}
          description: >-
            Clients of DNS over TLS will refuse it.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-certificate-for-dns-over-tls
      - alert: PipamProviderDown
        expr: >-
          pipam_provider_up == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.provider }} does not take what {{ $labels.instance }} writes
          description: >-
            What changed is kept and written when it answers.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#a-provider-refuses
      - alert: PipamConflicts
        expr: >-
          pipam_provider_conflicts > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} record sets at {{ $labels.provider }} need a person
          description: >-
            Something else stands there, and is left alone.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#conflicts
      - alert: PipamBrake
        expr: >-
          sum by (instance) (pipam_zone_held_sets) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The brake on {{ $labels.instance }} holds {{ $value }} record sets
          description: >-
            Too much was to go or change within an hour.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-brake-holds
      - alert: PipamClockOff
        expr: >-
          count by (job, instance) (pipam_check_healthy{check="clock"} == 0
          or abs(pipam_time_seconds - timestamp(pipam_time_seconds)) > 60)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The clock of {{ $labels.instance }} is off
          description: >-
            Certificates and signatures depend on it.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-clock-is-off
      - alert: PipamNameServerSilent
        expr: >-
          pipam_check_healthy{check="name_server"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            The name server on {{ $labels.instance }} does not listen
          description: >-
            As a rule another program has the port.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-port-is-taken
      - alert: PipamZoneWithheld
        expr: >-
          pipam_zones_withheld > 0 or pipam_zones_disputed > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value }} zones on {{ $labels.instance }} are not what the other hosts have
          description: >-
            Secondaries get nothing of them from this host.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#a-zone-is-withheld
      - alert: PipamSettingsHidden
        expr: >-
          pipam_check_healthy{check="settings"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot use the settings that hosts share
          description: >-
            As a rule /etc/pve is away. The settings stay as they are.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#the-shared-settings-cannot-be-seen
      - alert: PipamSourceFailing
        expr: >-
          pipam_check_healthy{check="proxmox"} == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot read guests from Proxmox
          description: >-
            What is known stays published; changes are not seen.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#guests-are-not-read
      - alert: PipamSignaturesEnding
        expr: >-
          pipam_zone_signature_expiry_timestamp_seconds - time() < 2 * 86400
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: >-
            Signatures of {{ $labels.zone }} end within {{ $value | humanizeDuration }}
          description: >-
            Resolvers that check them will get no answer.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#signatures-end
      - alert: PipamUnwell
        expr: >-
          pipam_check_healthy{check!~"clock|name_server|settings|proxmox|zones|brake"} == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            pipam health on {{ $labels.instance }} finds fault with {{ $labels.check }}
          description: >-
            The entry tells what each check means.
          runbook_url: /usr/share/doc/pipam/TROUBLESHOOTING.md#errors
