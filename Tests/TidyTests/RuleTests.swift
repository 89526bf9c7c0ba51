import Testing

/// On small samples, each rule finds the breaches that it is for, and nothing else.
@Suite struct RuleTests {
    private func source(_ text: String, at path: String = "Sources/Core/Zones/A.swift")
        -> SourceFile
    {
        SourceFile(path: path, text: text)
    }

    @Test func commentsAndStringsAreNoCode() {
        let text = ##"""
            let a = "try! \(b("x") + c) y" // try!
            /* as! /* nested */ as! */ let d = """
              try!
              """
            let e = #"\("as!") \#(f)"#
            """##
        let code = source(text).code
        #expect(code.count == 5)
        #expect(!code.joined().contains("!"))
        #expect(code[0].contains("b(\" \") + c"))
        #expect(code[1].contains("let d = \"\"\""))
        #expect(code[4].contains("f"))
        #expect(zip(code, source(text).lines).allSatisfy { $0.count == $1.count })
    }

    @Test func privateWordsAreFoundWhereUsersRead() {
        let swift = #"""
            // Its card.
            let octets = ["octets": "size_octets is \(card) long", "a": "\(size) Octets"]
            let text = "has no hardware " + "address, nor time to live"
            """#
        #expect(
            WordRules.privateWords(source(swift)) == [
                "Sources/Core/Zones/A.swift:2: write \"bytes\" for \"octets\"",
                "Sources/Core/Zones/A.swift:3: write \"MAC address\" for \"hardware address\"",
                "Sources/Core/Zones/A.swift:3: write \"TTL\" for \"time to live\"",
            ])
        let page = "Discard `an owed key` and the time to\nlive."
        #expect(WordRules.privateWords(source(page, at: "docs/guides/a.md")).count == 1)
        #expect(WordRules.privateWords(source(page, at: "docs/development/A.md")).isEmpty)
        let script = "const card = make('card', 'Its card'); // a card"
        #expect(WordRules.privateWords(source(script, at: "Sources/Serve/a.js")).count == 1)
    }

    @Test func whatWouldMakeCoreImpureIsFound() {
        let text = """
            package import Inventory
            import Glibc
            @_spi(A) import struct TOMLKit.TOMLTable
            // import B
            import FoundationEssentials
            let now = Date()
            """
        let others = [
            source("import Glibc", at: "Sources/Agent/PipamAgent/A.swift"),
            source("import A", at: "Sources/Core/Inventory/A.pb.swift"),
        ]
        #expect(
            ImportRules.impurities(in: [source(text)] + others) == [
                "Sources/Core/Zones/A.swift:2: Core must not use Glibc",
                "Sources/Core/Zones/A.swift:3: Core must not use TOMLKit",
                "Sources/Core/Zones/A.swift:6: Core must not use Date()",
            ])
    }

    @Test func aLibraryBehindOtherTargetsIsFound() {
        let files = [
            source("import Near", at: "Sources/Programs/a/A.swift"),
            source("import Far\nimport Glibc", at: "Sources/Observe/Near/A.swift"),
            source("import FoundationEssentials", at: "Sources/Core/Far/A.swift"),
            source("import CCurl", at: "Sources/Platform/Apart/A.swift"),
        ]
        #expect(ImportRules.libraries(of: "a", in: files) == ["Glibc", "FoundationEssentials"])
    }

    @Test(arguments: [
        ("Sources/Core/Zones/A.pb.swift", 1), ("Benchmarks/dns/A.swift", 1),
        ("Tests/Support/TestSupport/A.swift", 1), ("Tests/Core/ZonesTests/A.swift", 0),
    ])
    func importsThatTheLinkRefusesAreFound(path: String, count: Int) {
        let file = source("import FoundationEssentials\nimport struct Foundation.URL", at: path)
        #expect(ImportRules.refusedImports(in: file, unlinked: ["Foundation"]).count == count)
    }

    @Test func aSystemModuleWithTwoOwnersIsFound() {
        let one = [
            source("", at: "Sources/System/CCurl/module.modulemap"),
            source("import CCurl", at: "Sources/Platform/HTTPClient/A.swift"),
        ]
        #expect(ImportRules.sharedSystemModules(in: [one[0]]).count == 1)
        #expect(ImportRules.sharedSystemModules(in: one).isEmpty)
        let two = one + [source("import CCurl", at: "Sources/Platform/OpenSSL/B.swift")]
        #expect(
            ImportRules.sharedSystemModules(in: two) == [
                "CCurl is imported by [\"HTTPClient\", \"OpenSSL\"], wanted exactly one target"
            ])
    }

    @Test func lengthsAreMeasured() {
        let line = String(repeating: "x", count: 100)
        #expect(CodeRules.longLines(source(line)).isEmpty)
        #expect(CodeRules.longLines(source("\n" + line + "x")).count == 1)
        #expect(CodeRules.longFiles(source(String(repeating: "x\n", count: 600))).isEmpty)
        #expect(CodeRules.longFiles(source(String(repeating: "x\n", count: 601))).count == 1)
        let generated = source(String(repeating: "x\n", count: 601), at: "Sources/A.pb.swift")
        #expect(CodeRules.longFiles(generated).isEmpty)
    }

    @Test func functionsAreMeasured() {
        func body(_ count: Int, _ head: String = "    func a() {") -> String {
            "struct A {\n\(head)\n" + String(repeating: "        x()\n", count: count)
                + "    }\n}\n"
        }
        #expect(CodeRules.longFunctions(source(body(68))).isEmpty)
        #expect(CodeRules.longFunctions(source(body(69))).count == 1)
        let heads = [
            "    package init?(\n        a: Int\n    ) throws {", "    var a: Int {",
            "    private static func a<T>(_ t: T) -> Int\n    where T: Equatable {",
            "    @inline(never) deinit {",
        ]
        for head in heads {
            #expect(CodeRules.longFunctions(source(body(69, head))).count == 1, "\(head)")
        }
        let requirements = "protocol A {\n    func a()\n    func b()\n" + body(3) + "}\n"
        #expect(CodeRules.longFunctions(source(requirements)).isEmpty)
        let table = body(90, "    @Test(arguments: [\n    ])\n    func a() {")
        #expect(CodeRules.longFunctions(source(table, at: "Tests/A/A.swift")).isEmpty)
        #expect(CodeRules.longFunctions(source(table)).count == 1)
    }

    @Test(arguments: [
        "let a = try! b()", "let a = b as! C", "DispatchQueue.main", "fatalError(\"x\")",
        "    print(a)", "do { try a() } catch {}", "    Task { await a() }", "Task.detached {",
        "Task(priority: .low) {", "public struct A {}",
    ])
    func bannedCodeIsFound(line: String) {
        #expect(CodeRules.bannedCode(source("\n" + line)).count == 1)
        #expect(CodeRules.bannedCode(source("// " + line)).isEmpty)
    }

    @Test func whatLooksLikeBannedCodeIsNot() {
        let text =
            "let a = Task { 1 }\ntry a()\nb as? C\nx.print(a)\ndescription(print)\ncatch { log() }"
        #expect(CodeRules.bannedCode(source(text)).isEmpty)
        #expect(
            CodeRules.bannedCode(source("print(a)", at: "Sources/Programs/pipam/A.swift")).isEmpty)
        #expect(CodeRules.bannedCode(source("fatalError(\"\")", at: "Tests/A/A.swift")).isEmpty)
    }

    @Test func aSwitchOnAUseBelongsInTheTable() {
        let text = "switch use.usedBy {"
        let table = "Sources/Core/ClusterState/Addresses/Table/A.swift"
        #expect(CodeRules.decisionsByUse(source(text)).count == 1)
        #expect(CodeRules.decisionsByUse(source(text, at: table)).isEmpty)
    }

    @Test func looseEndsAreFound() {
        let mark = "TO" + "DO"
        #expect(CodeRules.looseEnds(source("// \(mark): later")).count == 1)
        #expect(CodeRules.looseEnds(source("// FIX" + "ME")).count == 1)
        #expect(CodeRules.looseEnds(source("// \(mark)(jana, when TOML has null): ...")).isEmpty)
    }

    @Test func undocumentedDeclarationsAreFound() {
        let text = """
            package import A
            /// Documented.
            @frozen
            package struct B {
                package var c = 1
                package init() {}
                package static func < (left: Self, right: Self) -> Bool { true }
                // No documentation.
                package func d() {}
                func e() {}
            }
            """
        let path = "Sources/Core/Zones/A.swift"
        #expect(CodeRules.undocumented(source(text)) == ["\(path):9: no documentation"])
    }

    @Test func uncheckedConcurrencyIsFound() {
        let word = "// Only the loop's thread touches it.\n"
        let one = "final class A: @unchecked Sendable {}\n"
        func breaches(_ texts: String..., at directory: String) -> Int {
            let files = texts.enumerated().map { index, text in
                source(text, at: "\(directory)/A\(index).swift")
            }
            return CodeRules.uncheckedConcurrency(files).count
        }
        #expect(breaches(word + one, at: "Sources/Platform/HTTPClient") == 0)
        #expect(breaches("\n" + one, at: "Sources/Platform/HTTPClient") == 1)
        #expect(breaches(word + one, word + one, at: "Sources/Platform/HTTPClient") == 1)
        #expect(breaches(word + one, at: "Sources/Core/Zones") == 1)
        let variable = word + "nonisolated(unsafe) var a = 1"
        #expect(breaches(variable, at: "Sources/Agent/PipamAgent") == 1)
        #expect(breaches(word + one, at: "Tests/Core/ZonesTests") == 0)
    }

    @Test func deadLinksAreFound() {
        let text =
            "[a](B.md) [b](B.md#the-heading) [c](C.md) [d](B.md#none) [e](#f) [g](https://x)\n# F"
        let other = source("## The heading\n", at: "docs/B.md")
        let file = source(text, at: "docs/A.md")
        let found = RepositoryRules.deadLinks(
            in: file, lookUp: { $0 == "docs/B.md" ? other : $0 == "docs/A.md" ? file : nil },
            exists: { $0 == "docs/A.md" || $0 == "docs/B.md" })
        #expect(
            found == [
                "docs/A.md:1: C.md leads nowhere", "docs/A.md:1: B.md#none leads nowhere",
            ])
    }

    @Test func wrongLimitsAreFound() {
        let code = source(
            """
            struct A {
                static let most = 32 << 20
                package static let names = 1_000
            }
            """, at: "Sources/Core/Zones/A.swift")
        func differences(_ row: String) -> Int {
            LimitRules.differences(
                source("| what | at most | beyond | constant |\n|---|---|---|---|\n" + row), [code]
            ).count
        }
        #expect(differences("| octets | 32 MiB | refused | `A.most` |") == 0)
        #expect(differences("| names | 1,000 | refused | `A.names` |") == 0)
        #expect(differences("| octets | 31 MiB | refused | `A.most` |") == 1)
        #expect(differences("| names | 1,000 | refused | `A.name` |") == 1)
        #expect(differences("| names | 1,000 | refused | `B.names` |") == 1)
    }

    @Test func strayEntriesAreFound() {
        let entries = RepositoryRules.required.sorted()
        #expect(RepositoryRules.strayEntries(entries + ["systemd"]).isEmpty)
        #expect(RepositoryRules.strayEntries(entries + ["notes.txt"]).count == 1)
        #expect(RepositoryRules.strayEntries(entries.dropLast()).count == 1)
    }

    @Test func aTargetWithoutARowIsFound() {
        let document = source("| Core | `Zones` | zones |\nSee `Utils`.", at: "A.md")
        let files = [source(""), source("", at: "Sources/Core/Utils/A.swift")]
        #expect(
            RepositoryRules.unexplainedTargets(files, in: document) == ["A.md has no row for Utils"]
        )
    }

    @Test func differencesOfDependenciesAreFound() throws {
        let package = """
            .package(url: "https://example.org/TOMLKit", exact: "0.6.0"),
            .package(url: "https://example.org/swift-log", from: "1.0.0"),
            """
        let pinned = RepositoryRules.pinnedVersions(package)
        #expect(pinned == ["tomlkit": "0.6.0"])
        #expect(RepositoryRules.looseRequirements(package) == 1)
        let resolved = try RepositoryRules.resolvedVersions(
            #"{"pins": [{"identity": "tomlkit", "state": {"version": "0.6.0", "revision": "a"}}]}"#)
        let document = source("| TOMLKit | 0.6.0 | why |\n| name | version |", at: "docs/A.md")
        let documented = RepositoryRules.documentedVersions(document)
        #expect(documented == ["tomlkit": "0.6.0"])
        func differences(
            _ resolved: [String: String], _ pinned: [String: String], _ documented: [String: String]
        ) -> Int {
            RepositoryRules.dependencyDifferences(
                resolved: resolved, pinned: pinned, documented: documented
            ).count
        }
        #expect(differences(resolved, pinned, documented) == 0)
        #expect(differences(resolved, ["tomlkit": "0.5.0"], documented) == 1)
        #expect(differences(resolved, pinned, ["tomlkit": "0.5.0"]) == 1)
        #expect(differences(resolved, pinned, [:]) == 1)
        #expect(differences(resolved, pinned, ["tomlkit": "0.6.0", "old": "1.0.0"]) == 1)
    }
}
