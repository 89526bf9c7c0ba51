# Use ../claim instead. This module goes on working, but it keeps no address in the state and claims
# by the guest's name at each plan. So:
#
# - another user, a guest that existed before, or the restore of an older backup of pipam gets
#   another address, and apply renumbers the guest;
# - two projects of one user get the same address for the same name;
# - the token is written into the state.
#
# To move to ../claim without renumbering:
#
# 1. Note each guest's present address, as `tofu output` or `pipamctl address list` shows it.
#    Then drop this module's answers, and the token with them: tofu state rm module.address
# 2. Change `source`, remove `token`, and set `address` to that address. Without `address` or
#    `vmid`, the guest gets a new one.
# 3. On a host, release each old claim; the guest keeps others from its address meanwhile:
#        pipamctl address release lan --key web1 --user terraform@pve
# 4. Set PIPAM_TOKEN to a token that has VM.Config.Network on the guests, and run
#        tofu init
#        tofu apply -target=module.address
#    With -target, the guests are not planned while their addresses are "known after apply".
# 5. Check that `tofu plan` changes nothing. Replace the token, which older states still hold.

terraform {
  required_providers {
    http = {
      source  = "registry.terraform.io/hashicorp/http"
      version = ">= 3.3"
    }
  }
}

variable "url" {
  description = "Any host with pipam's page, such as https://pve1:8053."
  type        = string
}

variable "token" {
  description = "The API token that you have for Proxmox: user@realm!name=secret."
  type        = string
  sensitive   = true
}

variable "ca_file" {
  description = "A copy of /var/lib/pipam-web/ca.crt; null for the system's authorities."
  type        = string
  default     = null
}

variable "network" {
  description = "The network's name or prefix."
  type        = string
}

variable "name" {
  description = "The guest's name."
  type        = string
}

data "http" "claim" {
  url             = "${var.url}/v1/addresses/claim"
  method          = "POST"
  request_headers = { Authorization = "PVEAPIToken=${var.token}" }
  request_body    = jsonencode({ subnet = var.network, key = var.name })
  ca_cert_pem     = var.ca_file == null ? null : file(var.ca_file)

  # The same name gets the same address, so asking again is safe while a new leader is elected.
  retry {
    attempts     = 8
    min_delay_ms = 1000
  }

  lifecycle {
    postcondition {
      condition     = self.status_code == 200
      error_message = "pipam: ${self.response_body}"
    }
  }
}

locals {
  guest = jsondecode(data.http.claim.response_body).guest
}

output "address" {
  description = "With its prefix length, for ip_config."
  value       = local.guest.address
}

output "gateway" {
  value = try(local.guest.gateway, null)
}

output "name_servers" {
  value = local.guest.name_servers
}
