import Operations
import ServiceLifecycle

/// Runs the `Notifier` until the agent stops.
struct NotifierService: Service {
    let notifier: Notifier

    func run() async {
        await cancelWhenGracefulShutdown {
            var notifier = notifier
            await notifier.run()
        }
    }
}
