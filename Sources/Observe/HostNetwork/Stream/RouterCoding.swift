import Inventory

extension FrameWriter {
    mutating func put(_ heard: [LinkPrefix.Link: [RouterAdvertisement]]) {
        put(heard) { writer, link in
            writer.put(link: link.key)
            writer.put(link.value) { $0.put($1) }
        }
    }

    mutating func put(link: LinkPrefix.Link) {
        put(link.bridge)
        put(UInt32(link.vlan?.number ?? 0))
    }

    private mutating func put(_ advertisement: RouterAdvertisement) {
        put(advertisement.router)
        put(advertisement.isDefault)
        put(advertisement.prefixes) { writer, prefix in
            writer.put(network: prefix.network)
            writer.put(prefix.validSeconds)
            writer.put(prefix.preferredSeconds)
            writer.put(prefix.isAutonomous)
        }
    }
}

extension FrameReader {
    mutating func advertisements() throws(FrameError) -> [LinkPrefix.Link: [RouterAdvertisement]] {
        let links = try list { reader throws(FrameError) in
            let link = try reader.routerLink()
            return (
                link, try reader.list { reader throws(FrameError) in try reader.advertisement() }
            )
        }
        return Dictionary(links) { $1 }
    }

    mutating func routerLinks() throws(FrameError) -> Set<LinkPrefix.Link> {
        Set(try list { reader throws(FrameError) in try reader.routerLink() })
    }

    private mutating func routerLink() throws(FrameError) -> LinkPrefix.Link {
        LinkPrefix.Link(bridge: try text(), vlan: VLANID(Int(try u32())))
    }

    private mutating func advertisement() throws(FrameError) -> RouterAdvertisement {
        let router = try ip()
        let isDefault = try flag()
        let prefixes = try list { reader throws(FrameError) in
            RouterAdvertisement.Prefix(
                try reader.network(), validSeconds: try reader.u32(),
                preferredSeconds: try reader.u32(), isAutonomous: try reader.flag())
        }
        return RouterAdvertisement(router: router, isDefault: isDefault, prefixes: prefixes)
    }
}
