variable "url" {}
variable "names" {
  type    = list(string)
  default = ["web1", "web2"]
}

module "address" {
  source   = "./claim"
  for_each = toset(var.names)
  url      = var.url
  ca_file  = "ca.crt"
  network  = "lan"
  name     = each.key
}

output "addresses" { value = module.address }
