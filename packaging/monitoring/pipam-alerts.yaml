# Alerts on pipam, for Prometheus. Scrape every agent (metrics.listen) in a job named pipam.
# Each alert links to its section in docs/operating/troubleshooting.md, which the package installs in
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
            This host does not answer DNS; the others do. See systemctl status pipam.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-agent-is-dead
      - alert: PipamNoMajority
        expr: >-
          pipam_cluster_leader_known == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} cannot reach a majority of the cluster
          description: >-
            DNS is still answered, but nothing can be changed. Start the hosts that are down.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#no-majority
      - alert: PipamLogNotWritable
        expr: >-
          pipam_log_writable == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            The replicated log on {{ $labels.instance }} cannot be written
          description: >-
            Usually the disk is full; see df -h /var/lib/pipam. DNS is still answered.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-disk-is-full
      - alert: PipamCertificateEnding
        expr: >-
          pipam_cluster_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            The member certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          description: >-
            Automatic renewal failed. Run pipam enroll, or the other members will refuse this host.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#a-member-certificate-ends
      - alert: PipamTLSCertificateEnding
        expr: >-
          pipam_dns_tls_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            The certificate for DNS over TLS on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          description: >-
            Renew it, or clients of DNS over TLS will refuse it.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-certificate-for-dns-over-tls
      - alert: PipamProviderDown
        expr: >-
          pipam_provider_up == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.provider }} does not accept changes from {{ $labels.instance }}
          description: >-
            pipam writes the pending changes when it answers again. pipamctl status shows the error.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#a-provider-refuses
      - alert: PipamConflicts
        expr: >-
          pipam_provider_conflicts > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} record sets at {{ $labels.provider }} are in conflict
          description: >-
            pipam does not overwrite somebody else's records. pipamctl conflicts lists them.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#conflicts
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
            Too many names would disappear or change within an hour. See pipamctl plan show.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-brake-holds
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
            Certificates and DNSSEC signatures need the right time. Check NTP with timedatectl.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-clock-is-off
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
            Usually another program uses the port. pipamctl status names it.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-port-is-taken
      - alert: PipamZoneWithheld
        expr: >-
          pipam_zones_withheld > 0 or pipam_zones_disputed > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value }} zones on {{ $labels.instance }} differ from the other hosts' copies
          description: >-
            This host may answer with wrong records. See pipamctl status.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#a-zone-is-withheld
      - alert: PipamSettingsHidden
        expr: >-
          pipam_check_healthy{check="settings"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot use the shared settings
          description: >-
            Usually /etc/pve is not mounted. The last valid settings stay in force.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#the-shared-settings-cannot-be-seen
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
            Published names stay, but new guests get none. pipamctl status shows the error.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#guests-are-not-read
      - alert: PipamSignaturesEnding
        expr: >-
          pipam_zone_signature_expiry_timestamp_seconds - time() < 2 * 86400
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: >-
            Signatures of {{ $labels.zone }} expire in {{ $value | humanizeDuration }}
          description: >-
            Validating resolvers will then fail for this zone. See pipamctl status.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#signatures-end
      - alert: PipamUnwell
        expr: >-
          pipam_check_healthy{check!~"clock|name_server|settings|proxmox|zones|brake"} == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            The check {{ $labels.check }} of pipam health fails on {{ $labels.instance }}
          description: >-
            pipamctl status on that host shows the problem and its remedy.
          runbook_url: /usr/share/doc/pipam/operating/troubleshooting.md#errors
