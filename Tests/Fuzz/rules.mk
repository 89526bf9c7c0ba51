# Programs for libFuzzer. Each is built from just the sources that it tests, with the address
# sanitizer, runs for $(SECONDS) seconds and keeps its findings in .build/fuzz.
FUZZ := swiftc -parse-as-library -swift-version 6 -package-name pipam \
    -enable-upcoming-feature ExistentialAny -enable-upcoming-feature InternalImportsByDefault \
    -enable-upcoming-feature MemberImportVisibility -use-ld=lld -sanitize=fuzzer,address -O -g
# Swift's backtracer hangs on the sanitizer's memory.
fuzz-%: export SWIFT_BACKTRACE := enable=no
FUZZ_RUN := -max_total_time=$(SECONDS) -timeout=5 -print_final_stats=1 -artifact_prefix=.build/fuzz/
FUZZ_C := -I Sources/System/COpenSSL -I Sources/System/CLDNS -I .build/fuzz/modules/CSystemCalls

.PHONY: fuzz
fuzz: fuzz-query fuzz-answer fuzz-reply fuzz-stream fuzz-tsig fuzz-update fuzz-frame fuzz-zone fuzz-host ## Feed what reads strangers' bytes with random ones (SECONDS=n)

# The code for HMACs is a module of its own, as it is for TSIG.
FUZZ_HMAC := $(addprefix Sources/Platform/OpenSSL/,MessageCode.swift OpenSSLError.swift SHA1Hasher.swift SHA256Hasher.swift)
FUZZ_WIRE := -module-name DNSWire Sources/Platform/DNSWire/*.swift

.PHONY: fuzz-hmac
fuzz-hmac:
	@mkdir -p .build/fuzz/modules
	$(FUZZ) -module-name OpenSSL -I Sources/System/COpenSSL -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/OpenSSL.swiftmodule -c -o .build/fuzz/modules/hmac.o \
	    $(FUZZ_HMAC)

.PHONY: fuzz-tsig
fuzz-tsig: fuzz-wire
	@mkdir -p .build/fuzz/signatures
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -module-name TSIG -o .build/fuzz/tsig Tests/Fuzz/TSIGFuzz.swift \
	    Sources/Platform/TSIG/*.swift $(patsubst %,.build/fuzz/modules/%.o,DNSWire hmac) -lcrypto
	.build/fuzz/tsig $(FUZZ_RUN) -max_len=1000 .build/fuzz/signatures Tests/Fuzz/Seeds/tsig

.PHONY: fuzz-query
fuzz-query:
	@mkdir -p .build/fuzz/corpus
	$(FUZZ) -o .build/fuzz/query-reader Tests/Fuzz/QueryReaderFuzz.swift $(FUZZ_WIRE)
	.build/fuzz/query-reader $(FUZZ_RUN) -max_len=600 .build/fuzz/corpus

# The sources that answer are modules, to which the zones of the tests are added; libknot reads the
# answers.
FUZZ_ANSWER := $(wildcard $(addprefix Sources/Publish/Nameserver/,Answering/*.swift Answering/*/*.swift \
    Table/*.swift Transfers/Announcer.swift Transfers/TransferSettings.swift ZoneStore.swift NameserverError.swift \
    NameserverSettings.swift PrivateZones.swift Dnstap/DnstapSettings.swift Updates/UpdateQueue.swift \
    Updates/SignatureFailures.swift Transfers/TransferOffer.swift Transfers/CopyJudge.swift))

.PHONY: fuzz-wire
fuzz-wire: fuzz-hmac
	for module in DNSWire TSIG; do \
	    $(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -module-name $$module -wmo -emit-module \
	        -emit-module-path .build/fuzz/modules/$$module.swiftmodule \
	        -c -o .build/fuzz/modules/$$module.o Sources/Platform/$$module/*.swift || exit 1; \
	done

FUZZ_NAMESERVER = $(patsubst %,.build/fuzz/modules/%.o,$(FUZZ_CORE) DNSWire TSIG Threads ZoneFiles \
    NameserverOptions Nameserver Memory hmac) -lldns -lcrypto

.PHONY: fuzz-nameserver
fuzz-nameserver: fuzz-wire fuzz-core
	@mkdir -p .build/fuzz/modules/CSystemCalls
	@echo 'module CSystemCalls { header "$(CURDIR)/Sources/System/CSystemCalls/include/CSystemCalls.h" export * }' \
	    > .build/fuzz/modules/CSystemCalls/module.modulemap
	clang -c -O1 -D_GNU_SOURCE -I Sources/System/CSystemCalls/include \
	    -o .build/fuzz/modules/Memory.o Sources/System/CSystemCalls/Memory.c
	$(FUZZ) -module-name NameserverOptions -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/NameserverOptions.swiftmodule \
	    -c -o .build/fuzz/modules/NameserverOptions.o Sources/Configure/NameserverOptions/*.swift
	$(FUZZ) -module-name Threads -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/Threads.swiftmodule -c -o .build/fuzz/modules/Threads.o \
	    $(filter-out %/OwnThread.swift,$(wildcard Sources/Platform/Threads/*.swift))
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -module-name ZoneFiles -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/ZoneFiles.swiftmodule -c -o .build/fuzz/modules/ZoneFiles.o \
	    Sources/Publish/ZoneFiles/LDNSRecord.swift
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -module-name Nameserver -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/Nameserver.swiftmodule -c -o .build/fuzz/modules/Nameserver.o \
	    $(FUZZ_ANSWER)

.PHONY: fuzz-update
fuzz-update: fuzz-nameserver
	@mkdir -p .build/fuzz/updates
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -o .build/fuzz/update Tests/Fuzz/UpdateFuzz.swift $(FUZZ_NAMESERVER)
	.build/fuzz/update $(FUZZ_RUN) -max_len=17000 .build/fuzz/updates Tests/Fuzz/Seeds/update

.PHONY: fuzz-answer
fuzz-answer: fuzz-nameserver
	@mkdir -p .build/fuzz/answers
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -I Tests/Fuzz/CKnot -o .build/fuzz/answer Tests/Fuzz/AnswerFuzz.swift \
	    $(addprefix Tests/Publish/NameserverTests/,TestZones.swift MadeSignatures.swift) \
	    $(FUZZ_NAMESERVER) -lknot
	.build/fuzz/answer $(FUZZ_RUN) -max_len=600 .build/fuzz/answers Tests/Fuzz/Seeds/answer

# The code of DynamicUpdate that reads the answers of servers, without its sockets.
FUZZ_REPLY := $(wildcard Sources/Publish/DynamicUpdate/Reading/*.swift) \
    Sources/Publish/DynamicUpdate/Survey/ZoneFinder.swift

.PHONY: fuzz-reply
fuzz-reply: fuzz-wire fuzz-core
	@mkdir -p .build/fuzz/replies
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -module-name ForeignZones -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/ForeignZones.swiftmodule \
	    -c -o .build/fuzz/modules/ForeignZones.o Sources/Publish/ForeignZones/*.swift
	$(FUZZ) -I .build/fuzz/modules $(FUZZ_C) -module-name DynamicUpdate -o .build/fuzz/reply \
	    Tests/Fuzz/ReplyFuzz.swift $(FUZZ_REPLY) \
	    $(patsubst %,.build/fuzz/modules/%.o,$(FUZZ_CORE) DNSWire TSIG ForeignZones hmac) -lcrypto
	.build/fuzz/reply $(FUZZ_RUN) -max_len=8192 .build/fuzz/replies Tests/Fuzz/Seeds/reply

.PHONY: fuzz-stream
fuzz-stream:
	@mkdir -p .build/fuzz/streams
	$(FUZZ) -o .build/fuzz/stream-framing Tests/Fuzz/StreamFramingFuzz.swift $(FUZZ_WIRE)
	.build/fuzz/stream-framing $(FUZZ_RUN) -max_len=4096 .build/fuzz/streams Tests/Fuzz/Seeds/stream

# Names and records are modules of their own, as they are for the reader of zone files.
FUZZ_CORE := Inventory Problems Planning Records Zones

.PHONY: fuzz-core
fuzz-core:
	@mkdir -p .build/fuzz/modules
	for module in $(FUZZ_CORE); do \
	    $(FUZZ) -I .build/fuzz/modules -module-name $$module -wmo -emit-module \
	        -emit-module-path .build/fuzz/modules/$$module.swiftmodule \
	        -c -o .build/fuzz/modules/$$module.o \
	        $$(find Sources/Core/$$module -name '*.swift') || exit 1; \
	done

# ldns leaks a few octets if the text of an IPSECKEY record is wrong, so leaks are not counted.
fuzz-zone: export ASAN_OPTIONS := detect_leaks=0
.PHONY: fuzz-zone
fuzz-zone: fuzz-core
	@mkdir -p .build/fuzz/zones
	$(FUZZ) -I Sources/System/CIDN2 -module-name InternationalNames -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/InternationalNames.swiftmodule \
	    -c -o .build/fuzz/modules/InternationalNames.o Sources/Platform/InternationalNames/*.swift
	$(FUZZ) -I .build/fuzz/modules -I Sources/System/CLDNS -I Sources/System/CIDN2 -module-name ZoneFiles \
	    -o .build/fuzz/zone-text Tests/Fuzz/ZoneTextFuzz.swift \
	    Sources/Publish/ZoneFiles/*.swift \
	    $(patsubst %,.build/fuzz/modules/%.o,$(FUZZ_CORE) InternationalNames) -lldns -lcrypto -lidn2
	.build/fuzz/zone-text $(FUZZ_RUN) -max_len=2000 -dict=Tests/Fuzz/zone.dict .build/fuzz/zones \
	    Tests/Fuzz/Seeds/zone

# The types of Consensus that frames contain are a module of their own, as for PeerConnections.
FUZZ_CONSENSUS := $(addprefix Sources/Agree/Consensus/,ConsensusError.swift Engine/OctetReader.swift \
    Engine/OctetWriter.swift Log/ReplicaLog.swift $(addprefix Replica/,CommittedEntry.swift \
    ReplicaConfiguration.swift ReplicaID.swift SnapshotDescriptor.swift))

.PHONY: fuzz-frame
fuzz-frame:
	@mkdir -p .build/fuzz/frames .build/fuzz/modules
	$(FUZZ) -module-name Consensus -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/Consensus.swiftmodule -c -o .build/fuzz/modules/Consensus.o \
	    $(FUZZ_CONSENSUS)
	$(FUZZ) -I .build/fuzz/modules -module-name PeerConnections -o .build/fuzz/frame-reader \
	    Tests/Fuzz/FrameReaderFuzz.swift .build/fuzz/modules/Consensus.o \
	    $(addprefix Sources/Agree/PeerConnections/,PeerError.swift \
	        $(addprefix Frames/,FrameKind.swift Hello.swift RefusalNote.swift))
	.build/fuzz/frame-reader $(FUZZ_RUN) -max_len=4096 .build/fuzz/frames

# The observer's readers, which run as root, without its sockets and files. PART=0 tests only the
# kernel's lists, 1 guests' configurations, 2 Proxmox's lists, 6 ARP on bridges, 7 router advertisements,
# 8 DHCPv6.
fuzz-host: export PART := $(PART)
FUZZ_HOST := $(addprefix Sources/Observe/HostNetwork/,HostNetworkError.swift \
    Netlink/NetlinkMessages.swift Netlink/NetlinkSocket.swift Netlink/NetlinkRequest.swift \
    Links/*.swift Neighbours/Neighbour.swift OpenVSwitch/OpenVSwitch.swift \
    OpenVSwitch/OVSLinkTable.swift Topology/ContainerNamespace.swift Files/JSONText.swift \
    Files/ProxmoxLists.swift Guests/HostGuest.swift Stream/HostFrame.swift \
    Stream/FrameCoding.swift Stream/LinkCoding.swift Stream/HeardCoding.swift \
    PortCapture/PortFrame.swift PortCapture/PortAddressTracker.swift \
    PortCapture/HeardAddressTable.swift PortCapture/HeardPort.swift AddressChecks/*.swift \
    Bridges/ARPFrame.swift Bridges/BridgeSighting.swift Stream/BridgeCoding.swift \
    Stream/SDNCoding.swift PortCapture/PortLeases.swift Routers/RouterAdvertisement.swift \
    Stream/RouterCoding.swift PortCapture/DHCPv6Message.swift PortCapture/PortIPv6.swift)

.PHONY: fuzz-host
fuzz-host: fuzz-core
	@mkdir -p .build/fuzz/hosts .build/fuzz/modules/CNetlink
	@echo 'module CNetlink { header "$(CURDIR)/Sources/System/CNetlink/include/CNetlink.h" export * }' \
	    > .build/fuzz/modules/CNetlink/module.modulemap
	clang -c -O1 -I Sources/System/CNetlink/include -o .build/fuzz/modules/Netlink.o \
	    Sources/System/CNetlink/Netlink.c
	$(FUZZ) -I .build/fuzz/modules -module-name Bridging -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/Bridging.swiftmodule \
	    -c -o .build/fuzz/modules/Bridging.o Sources/Core/Bridging/*.swift
	$(FUZZ) -I .build/fuzz/modules -module-name ProxmoxGuests -wmo -emit-module \
	    -emit-module-path .build/fuzz/modules/ProxmoxGuests.swiftmodule \
	    -c -o .build/fuzz/modules/ProxmoxGuests.o Sources/Observe/ProxmoxGuests/*.swift
	$(FUZZ) -I .build/fuzz/modules -I .build/fuzz/modules/CNetlink -module-name HostNetwork \
	    -o .build/fuzz/host Tests/Fuzz/HostFuzz.swift $(FUZZ_HOST) \
	    $(patsubst %,.build/fuzz/modules/%.o,Inventory Bridging ProxmoxGuests Netlink)
	.build/fuzz/host $(FUZZ_RUN) -max_len=8192 .build/fuzz/hosts Tests/Fuzz/Seeds/host
