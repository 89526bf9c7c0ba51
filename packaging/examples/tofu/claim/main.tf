# An address from pipam for one guest. It is claimed at the first apply and kept in the state; each
# plan asserts it, and fails if somebody else has it. Only this gives the guest another address:
#
#     tofu apply -replace='module.NAME.terraform_data.claim'
#
# Needs python3, and Proxmox's API token in the environment: PIPAM_TOKEN='user@realm!name=secret'.

terraform {
  required_version = ">= 1.5"
  required_providers {
    external = {
      source  = "registry.terraform.io/hashicorp/external"
      version = ">= 2.2"
    }
  }
}

variable "url" {
  description = "Any host with pipam's page, such as https://pve1:8053."
  type        = string
}

variable "ca_file" {
  description = "A copy of /var/lib/pipam-web/ca.crt; null for the system's CAs."
  type        = string
  default     = null
}

variable "network" {
  description = "The network's name or prefix."
  type        = string
}

variable "name" {
  description = "The guest's name in Proxmox; null for an address of no guest, such as a virtual one."
  type        = string
  default     = null

  validation {
    condition     = var.name != ""
    error_message = "Give the guest's name in Proxmox, or null for an address of no guest."
  }
}

variable "vmid" {
  description = "The guest's VMID. It keeps its address, unless that is another's or a DHCP lease."
  type        = number
  default     = null
}

variable "address" {
  description = "The address that you want, with or without a prefix length; null for any."
  type        = string
  default     = null
}

variable "allow_device" {
  description = "Take the address although a device uses it, such as the machine that it is for."
  type        = bool
  default     = false
  nullable    = false
}

variable "stop_if_name_in_use" {
  description = "Fail, and not only warn, if a guest of that name runs elsewhere in the network."
  type        = bool
  default     = false
  nullable    = false
}

locals {
  request = {
    url     = var.url
    ca_file = var.ca_file == null ? "" : var.ca_file
    network = var.network
    name    = var.name == null ? "" : var.name
    vmid    = var.vmid == null ? "" : tostring(var.vmid)
    wanted  = var.address == null ? "" : var.address
    stops   = tostring(var.stop_if_name_in_use)
  }
}

# Its id is the claim's. A provisioner claims because it runs once: a data source would take a new
# address at each plan after pipam has lost the claim.
resource "terraform_data" "claim" {
  input = local.request

  provisioner "local-exec" {
    interpreter = ["python3", "${path.module}/claim.py"]
    command     = "claim"
    environment = {
      PIPAM_REQUEST = jsonencode(merge(self.input, { id = self.id, allow_device = var.allow_device }))
    }
    quiet = true
  }

  # If this fails, a guest's claim ends ten minutes after the guest.
  provisioner "local-exec" {
    when        = destroy
    on_failure  = continue
    interpreter = ["python3", "${path.module}/claim.py"]
    command     = "release"
    environment = { PIPAM_REQUEST = jsonencode(merge(self.input, { id = self.id })) }
    quiet       = true
  }

  lifecycle {
    ignore_changes = [input]
  }
}

data "external" "granted" {
  program = ["python3", "${path.module}/claim.py", "read"]
  query   = merge(local.request, { id = terraform_data.claim.id })
}

# The first answer, for good.
resource "terraform_data" "kept" {
  input            = data.external.granted.result
  triggers_replace = terraform_data.claim.id

  # A refusal taints the resource, so it is not kept. A precondition would also fail later plans.
  provisioner "local-exec" {
    interpreter = ["python3", "-c"]
    command     = "import os, sys; sys.exit(os.environ.get('PIPAM_ERROR') or 0)"
    environment = { PIPAM_ERROR = self.input.error }
    quiet       = true
  }

  lifecycle {
    ignore_changes = [input]
  }
}

data "external" "asserted" {
  program = ["python3", "${path.module}/claim.py", "assert"]
  query = merge(local.request, {
    id    = terraform_data.claim.id
    guest = terraform_data.kept.output.guest
  })

  lifecycle {
    postcondition {
      condition     = !tobool(self.result.has_error)
      error_message = self.result.error
    }
  }
}

check "pipam" {
  assert {
    condition     = !tobool(data.external.asserted.result.has_warning)
    error_message = data.external.asserted.result.warning
  }
}

# Unlike a data source, this is known at plan time even while something in depends_on changes. `kept`
# will not do: in a state from before this resource, it may hold settings that the guest has left.
resource "terraform_data" "first" {
  input            = data.external.asserted.result.guest
  triggers_replace = terraform_data.claim.id

  lifecycle {
    ignore_changes = [input]
  }
}

locals {
  guest = jsondecode(data.external.asserted.result.guest)
  first = jsondecode(terraform_data.first.input)
}

output "first" {
  description = "The other outputs as they were at the first apply; known in every later plan."
  value = {
    address      = try(local.first.address, null)
    gateway      = try(local.first.gateway, null)
    name_servers = try(local.first.name_servers, [])
    domain       = try(local.first.domain, null)
    bridge       = try(local.first.bridge, null)
    vlan         = try(local.first.vlan, null)
  }
}

output "address" {
  description = "With the network's present prefix length, for ip_config."
  value       = try(local.guest.address, null)
}

output "gateway" {
  value = try(local.guest.gateway, null)
}

output "name_servers" {
  value = try(local.guest.name_servers, [])
}

output "domain" {
  value = try(local.guest.domain, null)
}

output "bridge" {
  value = try(local.guest.bridge, null)
}

output "vlan" {
  description = "The tag for the guest's NIC; null if the bridge or vnet needs none."
  value       = try(local.guest.vlan, null)
}
