using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Clients;

/// <summary>
/// Sends the failure of a request to its sender. A node without the package cannot load the plugin's exceptions, and Akka.Remote there
/// drops them. Such a node gets an exception of .NET instead, once the <see cref="PackageProbeActor"/> has found that out. Thread-safe.
/// </summary>
internal sealed class RemoteFailures : IExtension
{
    private readonly ConcurrentDictionary<Address, bool> _hasPackage = new();
    private readonly Lazy<IActorRef?> _probe;

    private RemoteFailures(ExtendedActorSystem system) => _probe = new(() => StartProbe(system));

    public static void Send(ExtendedActorSystem system, IActorRef receiver, Exception failure, IActorRef sender)
    {
        var client = ClientOf(receiver.Path);
        var destination = client ?? receiver.Path;
        var isElsewhere = destination.Address.HasGlobalScope && destination.Address != system.Provider.DefaultAddress;
        var reply = new FailureReply(destination.Address, receiver, failure, sender);
        if (!isElsewhere || GroupPaths.IsPluginActor(destination))
            reply.Send(hasPackage: true);
        else
            PerSystem.Get(system, static system => new RemoteFailures(system)).Send(reply, isPassedOnce: client?.Elements is ["temp", ..]);
    }

    // A ClusterClient's request comes from an actor of the receptionist, whose name is the path of the real sender.
    private static ActorPath? ClientOf(ActorPath receiver) =>
        receiver.Name.StartsWith("akka", StringComparison.Ordinal)
        && ActorPath.TryParse(Uri.UnescapeDataString(receiver.Name), out var client)
            ? client
            : null;

    private void Send(FailureReply reply, bool isPassedOnce)
    {
        if (_hasPackage.TryGetValue(reply.Node, out var hasPackage))
        {
            reply.Send(hasPackage);
            return;
        }

        // A failure must not fall behind later replies. Only that of a ClusterClient's Ask waits, because a second one would be dropped.
        var probe = _probe.Value;
        if (!isPassedOnce || probe is null)
            reply.Send(hasPackage: true);
        probe?.Tell(reply with { WasSent = !isPassedOnce }, ActorRefs.NoSender);
    }

    private IActorRef? StartProbe(ExtendedActorSystem system)
    {
        try
        {
            var props = Props.Create<PackageProbeActor>(_hasPackage).OnDispatcher(SmrDispatchers.Replicas);
            return system.SystemActorOf(props, GroupPaths.PackageProbe);
        }
        catch (InvalidOperationException)
        {
            // The actor system is terminating.
            return null;
        }
    }
}

/// <summary>A failure for a receiver that is on <paramref name="Node"/>, or passes it on to there.</summary>
internal sealed record FailureReply(Address Node, IActorRef Receiver, Exception Failure, IActorRef Sender) : ILocalMessage
{
    /// <summary>True if the plugin's own exception has been sent.</summary>
    public bool WasSent { get; init; }

    public void Send(bool hasPackage) => Receiver.Tell(
        new Status.Failure(hasPackage ? Failure : new InvalidOperationException($"{Failure.GetType().Name}: {Failure.Message}")), Sender);
}
