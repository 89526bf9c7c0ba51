import ArgumentParser
import Control
import PipamAgent

/// `pipam web`
struct Web: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "web",
        abstract: "Serve the page, as pipam-web.service does.",
        subcommands: [Prepare.self, Serve.self])

    /// The `--directory` option of `pipam web prepare` and `pipam web serve`.
    struct Directory: ParsableArguments {
        @Option(help: "Where the server's settings and certificate are.", completion: .directory)
        var directory = PreparedPage.usualFolder
    }

    /// `pipam web prepare`
    struct Prepare: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "prepare",
            abstract: "Write the server's settings and certificate; run it as root.",
            discussion: "The exit status is 2 if [web] is not enabled.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var place: Directory

        @Flag(help: "Keep running, and write them again when a certificate changes.")
        var follow = false

        @Flag(help: "Write nothing; the exit status says whether [web] is enabled.")
        var dryRun = false

        func run() async throws {
            try await failing {
                let path = common.config
                let environment = common.environment
                let isEnabled =
                    if dryRun {
                        try WebPreparation.isEnabled(path: path, environment: environment)
                    } else if follow {
                        try await WebPreparation.follow(
                            path: path, environment: environment, into: place.directory)
                    } else {
                        try WebPreparation.run(
                            path: path, environment: environment, into: place.directory)
                    }
                guard isEnabled else { throw ExitCode(2) }
            }
        }
    }

    /// `pipam web serve`
    struct Serve: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "serve",
            abstract: "Serve the page in the foreground.",
            discussion: "It uses a newly prepared certificate without a restart.")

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
