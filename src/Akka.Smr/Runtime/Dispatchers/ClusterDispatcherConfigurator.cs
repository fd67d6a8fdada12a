using Akka.Configuration;
using Akka.Dispatch;

namespace Akka.Smr.Runtime;

/// <summary>
/// The dispatcher type of Akka.Cluster's own actors. It keeps their heartbeats apart from the internal dispatcher, where a stopping shard
/// blocks a thread until its lease is released. If the application has chosen its own internal dispatcher, the actors stay on that one.
/// </summary>
internal sealed class ClusterDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly MessageDispatcher _dispatcher;

    /// <summary>Called by Akka.NET with the dispatcher's section.</summary>
    public ClusterDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites)
    {
        var shared = prerequisites.Settings.System.Dispatchers.Lookup("akka.actor.internal-dispatcher");
        _dispatcher = shared.Configurator is BlockingDispatcherConfigurator
            ? new BlockingDispatcherConfigurator(config, prerequisites).Dispatcher()
            : shared;
    }

    /// <inheritdoc />
    public override MessageDispatcher Dispatcher() => _dispatcher;
}
