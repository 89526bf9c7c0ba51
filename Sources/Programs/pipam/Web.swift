import ArgumentParser
import PipamAgent

/// `pipam web`
struct Web: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Serve the page, as pipam-web.service does.",
        subcommands: [Prepare.self, Serve.self])

    /// The option of both commands.
    struct Directory: ParsableArguments {
        @Option(help: "Where the server's settings and certificate are.", completion: .directory)
        var directory = "/var/lib/pipam-web"
    }

    /// `pipam web prepare`
    struct Prepare: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the server's settings and certificate; run it as root.",
            discussion: "The exit status is 2 if [web] is not enabled.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var place: Directory

        func run() async throws {
            try await failing {
                let isEnabled = try WebPreparation.run(
                    path: common.config, environment: common.environment, into: place.directory)
                guard isEnabled else { throw ExitCode(2) }
            }
        }
    }

    /// `pipam web serve`
    struct Serve: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Serve the page in the foreground.",
            discussion: "It ends with status 1 when it needs to be prepared again.")

        @OptionGroup var place: Directory

        @Option(help: "The folder with the page's files.", completion: .directory)
        var page = "/usr/share/pipam/page"

        func run() async throws {
            try await failing {
                try await WebPreparation.serve(
                    from: place.directory, page: page, environment: ProcessEnvironment.all)
            }
        }
    }
}
