using Akka.Actor;
using Akka.Dispatch;

namespace Akka.Smr.Runtime.Dispatchers;

/// <summary>
/// A dispatcher with a higher throughput setting that shares another dispatcher's threads. It is for an actor that does a little work for
/// every group. Such an actor gets one mailbox run for every thousand runs of a thousand replicas, so at their thirty messages per run it
/// would fall behind for as long as the threads are busy.
/// </summary>
internal sealed class HighThroughputDispatcher : MessageDispatcherConfigurator
{
    private const int MessagesPerRun = 8192;

    // The backlog that such an actor waits for on an event loop. A shorter one would make its batches smaller.
    private const int MaxAhead = 64;

    private readonly SharedThreadDispatcher _dispatcher;

    private HighThroughputDispatcher(string id, BlockingDispatcherConfigurator host)
        : base(host.Config, host.Prerequisites) => _dispatcher = new SharedThreadDispatcher(id, this, host);

    /// <summary>
    /// Registers the dispatcher on top of the given one and returns its id. If the given dispatcher is of another type, as in a simulation,
    /// returns its id unchanged.
    /// </summary>
    public static string On(ActorSystem system, string dispatcher)
    {
        if (system.Dispatchers.Lookup(dispatcher).Configurator is not BlockingDispatcherConfigurator host)
            return dispatcher;
        var id = $"{dispatcher}-long-turns";
        system.Dispatchers.RegisterConfigurator(id, new HighThroughputDispatcher(id, host));
        return id;
    }

    /// <inheritdoc />
    public override MessageDispatcher Dispatcher() => _dispatcher;

    private sealed class SharedThreadDispatcher : MessageDispatcher
    {
        private readonly BlockingDispatcherConfigurator _host;

        public SharedThreadDispatcher(string id, HighThroughputDispatcher configurator, BlockingDispatcherConfigurator host)
            : base(configurator)
        {
            (Id, _host) = (id, host);
            Throughput = MessagesPerRun;
            ThroughputDeadlineTime = null;
            ShutdownTimeout = host.Dispatcher().ShutdownTimeout;
        }

        protected override void ExecuteTask(IRunnable run) => _host.Run(run, MaxAhead);

        // The host dispatcher may have no actors of its own whose termination would stop the threads.
        protected override void Shutdown() => _host.StopThreads();
    }
}
