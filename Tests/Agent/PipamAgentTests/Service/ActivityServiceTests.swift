import ServiceLifecycle
import Testing

@testable import PipamAgent

@Suite struct ActivityServiceTests {
    /// Logs when it begins and when it was ended.
    struct Work: LastingWork {
        let name: String
        let log: AsyncStream<String>.Continuation

        func resume(from former: Work) { log.yield("\(name) follows \(former.name)") }

        func run() async {
            log.yield("\(name) begins")
            let (never, ending) = AsyncStream.makeStream(of: Never.self)
            for await _ in never {}
            ending.finish()
            log.yield("\(name) ends")
        }
    }

    /// The service, and the agent with it, must not end as soon as the first activity is made.
    @Test func `An activity runs until another one comes`() async {
        let (log, write) = AsyncStream.makeStream(of: String.self)
        let (replacements, replace) = AsyncStream.makeStream(of: Work.self)
        let service = ActivityService(
            isReady: { true }, first: { Work(name: "first", log: write) },
            replacements: replacements)
        await withTaskGroup { group in
            group.addTask {
                await service.run()
                write.yield("service ends")
            }
            var lines = log.makeAsyncIterator()
            #expect(await lines.next() == "first begins")
            replace.yield(Work(name: "second", log: write))
            #expect(await lines.next() == "first ends")
            #expect(await lines.next() == "second follows first")
            #expect(await lines.next() == "second begins")
            replace.yield(Work(name: "third", log: write))
            #expect(await lines.next() == "second ends")
            #expect(await lines.next() == "third follows second")
            #expect(await lines.next() == "third begins")
            group.cancelAll()
            #expect(await lines.next() == "third ends")
            #expect(await lines.next() == "service ends")
        }
    }
}
