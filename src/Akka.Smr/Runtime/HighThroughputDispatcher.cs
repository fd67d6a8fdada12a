using Akka.Actor;
using Akka.Dispatch;

namespace Akka.Smr.Runtime;

/// <summary>
/// A dispatcher on the threads of another one, for an actor that does a little for each group. It has one turn while each of a thousand
/// replicas has one, and with their thirty messages a turn it would fall behind for as long as the threads are busy.
/// </summary>
internal sealed class HighThroughputDispatcher : MessageDispatcherConfigurator
{
    private const int MessagesInTurn = 8192;

    private readonly Guest _dispatcher;

    private HighThroughputDispatcher(string id, BlockingDispatcherConfigurator host)
        : base(host.Config, host.Prerequisites) => _dispatcher = new Guest(id, this, host);

    /// <summary>Its id. A dispatcher of another type, a simulation's for one, is taken as it is.</summary>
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

    private sealed class Guest : MessageDispatcher
    {
        private readonly BlockingDispatcherConfigurator _host;

        public Guest(string id, HighThroughputDispatcher configurator, BlockingDispatcherConfigurator host)
            : base(configurator)
        {
            (Id, _host) = (id, host);
            Throughput = MessagesInTurn;
            ThroughputDeadlineTime = null;
            ShutdownTimeout = host.Dispatcher().ShutdownTimeout;
        }

        protected override void ExecuteTask(IRunnable run) => _host.Run(run);

        // Their own dispatcher may have no actor whose end would end them.
        protected override void Shutdown() => _host.EndThreads();
    }
}
