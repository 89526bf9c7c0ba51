# An address from pipam, which stays the same as long as the guest exists.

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
