variable "url" {}
variable "token" { sensitive = true }
variable "names" {
  type    = list(string)
  default = ["web1", "web2"]
}

module "address" {
  source   = "./address"
  for_each = toset(var.names)
  url      = var.url
  token    = var.token
  ca_file  = "ca.crt"
  network  = "lan"
  name     = each.key
}

output "addresses" { value = module.address }
