/// The providers' names in settings, messages and the stored state. They may never change.
package enum ProviderName {
    package static let powerDNS = "powerdns"
    package static let dynamicUpdate = "rfc2136"
    package static let netBox = "netbox"
    package static let phpIPAM = "phpipam"
}
