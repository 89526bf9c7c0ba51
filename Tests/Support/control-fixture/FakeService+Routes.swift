package import Control
package import ControlServing

extension FakeService {
    /// This host always leads.
    package func forwardToLeader<Answer>(_ call: ControlCall<Answer>) -> [UInt8]? { nil }

    /// Every operation, bound to its method.
    package var router: Router {
        Router(dataRoutes + agentRoutes + siteRoutes, events: events, host: self)
    }

    private var dataRoutes: [Route] {
        [
            Route(KeyAPI.list, updateKeys),
            Route(KeyAPI.add, addUpdateKey),
            Route(KeyAPI.set, setUpdateKey),
            Route(KeyAPI.remove, removeUpdateKey),
            Route(GuestAPI.list, guests),
            Route(GuestAPI.show, guest),
            Route(GuestAPI.inventory, inventory),
            Route(GuestAPI.targets, targets),
            Route(GuestAPI.collect, collect),
            Route(GuestAPI.set, setGuest),
            Route(GuestAPI.unset, unsetGuest),
            Route(GuestAPI.hide, hideGuest),
            Route(GuestAPI.unhide, unhideGuest),
            Route(GuestAPI.move, moveGuest), Route(GuestAPI.forget, forgetGuests),
            Route(HostAPI.list, hosts),
            Route(HostAPI.topology, topology),
            Route(ZoneAPI.list, zones),
            Route(ZoneAPI.show, zone),
            Route(ZoneAPI.file, zoneFile, type: "text/dns"),
            Route(ZoneAPI.forwarding, forwarding),
            Route(ResolverAPI.recipes, recipes),
            Route(ResolverAPI.firewall, firewall),
            Route(ResolverAPI.watch, watch),
            Route(ResolverAPI.unwatch, watch),
            Route(ResolverAPI.dismiss, dismiss),
            Route(ZoneAPI.importFile, importZone),
            Route(ZoneAPI.add, addZone),
            Route(ZoneAPI.remove, removeZone),
            Route(ZoneAPI.undo, undoZone),
            Route(RecordAPI.list, records),
            Route(RecordAPI.provisioned, provisioned),
            Route(RecordAPI.add, addRecord),
            Route(RecordAPI.set, setRecord),
            Route(RecordAPI.remove, removeRecords),
            Route(NetworkAPI.list, networks),
            Route(NetworkAPI.show, network),
            Route(NetworkAPI.add, addNetwork),
            Route(NetworkAPI.set, setNetwork),
            Route(NetworkAPI.remove, removeNetwork),
            Route(NetworkAPI.scan, scanNetwork),
            Route(SearchAPI.search, search),
            Route(ClaimAPI.list, addresses),
            Route(ClaimAPI.claim, claimAddress),
            Route(ClaimAPI.confirm, confirmAddress),
            Route(ClaimAPI.release, releaseAddress),
            Route(EntryAPI.add, addEntry),
            Route(EntryAPI.set, setEntry),
            Route(EntryAPI.remove, removeEntry),
            Route(EntryAPI.importFile, importEntries),
            Route(EntryAPI.export, exportEntries, type: "text/csv"),
        ]
    }

    private var agentRoutes: [Route] {
        [
            Route(StatusAPI.status, status),
            Route(StatusAPI.health, health, status: \.httpStatus),
            Route(HistoryAPI.list, history),
            Route(HistoryAPI.undo, undo),
            Route(ProblemAPI.list, problemList),
            Route(ProblemAPI.mute, mute),
            Route(ProblemAPI.unmute, mute),
            Route(BackupAPI.backup, backup, type: "text/plain"),
            Route(BackupAPI.report, reportBackup),
            Route(BackupAPI.restore, restore),
            Route(SigningAPI.list, signing),
            Route(SigningAPI.enable, enableSigning),
            Route(SigningAPI.roll, rollKey),
            Route(SigningAPI.confirmParent, confirmParent),
            Route(SigningAPI.disable, disableSigning),
            Route(SigningAPI.allowUnsigned, allowUnsigned),
            Route(ProviderAPI.list, providers),
            Route(ProviderAPI.plan, plan),
            Route(ProviderAPI.conflicts, conflicts),
            Route(ProviderAPI.apply, apply),
            Route(ProviderAPI.adopt, adopt),
            Route(ProviderAPI.pause, pausePublishing),
            Route(ProviderAPI.resume, resumePublishing),
            Route(ProviderAPI.reconcile, reconcile),
            Route(ProviderAPI.clean, clean),
            Route(ClusterAPI.status, clusterStatus),
            Route(ClusterAPI.members, clusterMembers),
            Route(ClusterAPI.makeToken, makeToken),
            Route(ClusterAPI.join, join),
            Route(ClusterAPI.leave, leave),
            Route(ClusterAPI.remove, remove),
            Route(ClusterAPI.replace, replace),
            Route(ClusterAPI.transfer, transfer),
            Route(ClusterAPI.recover, recover),
            Route(SettingsAPI.difference, configDifference),
            Route(SettingsAPI.apply, applyConfig),
            Route(SettingsAPI.previewSetup, previewSetup),
            Route(SettingsAPI.withdraw, withdrawConfig),
            Route(LinkAPI.make, makeLink),
            Route(LinkAPI.redeem, redeemLink),
            Route(NotifyAPI.test, sendTestMail),
        ]
    }
}
