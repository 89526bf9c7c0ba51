scrape_configs:
  - job_name: node
    http_sd_configs:
      - url: https://pve1:8053/v1/targets?tag=web&port=9100
        authorization: {type: PVEAPIToken, credentials_file: token}
        tls_config: {ca_file: ca.crt}
