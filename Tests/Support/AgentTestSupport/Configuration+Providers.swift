import ConfigurationFiles
import DynamicUpdate
import NetBox
import PHPIPAM
import PowerDNS
import Webhook

extension Configuration {
    var powerDNS: PowerDNSSettings? { providers.of(PowerDNSSettings.self).first }
    var dynamicUpdate: DynamicUpdateSettings? { providers.of(DynamicUpdateSettings.self).first }
    var webhooks: [WebhookSettings] { providers.of(WebhookSettings.self) }
    var netBox: NetBoxSettings? { providers.of(NetBoxSettings.self).first }
    var phpIPAM: PHPIPAMSettings? { providers.of(PHPIPAMSettings.self).first }
}
