using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Sends the hellos of a replica with empty storage. While the node's <see cref="RetryBudget"/> postpones the next round, a member that
/// shows progress gets a hello at once. So the budget delays a bootstrap only if a message is lost or the founder is a witness.
/// </summary>
internal sealed class HelloSender(ReplicaContext host)
{
    // Each member is answered once in a round, or two replicas would answer each other endlessly.
    private readonly HashSet<MemberId> _answered = [];
    private bool _isPostponed;

    /// <summary>Sends a hello to all expected members, and returns the delay until the next round.</summary>
    public TimeSpan SendRound(BootstrapProtocol bootstrap)
    {
        var withoutPlugin = ClusterObservations.Of(host.Context.System).WithoutPlugin;
        foreach (var peer in AddressesOf(bootstrap).Where(peer => !withoutPlugin.Contains(peer)))
            Send(bootstrap, peer);
        var interval = host.Settings.IntroductionInterval;
        var delay = RetryBudget.Of(host.Context.System).Reserve(host.Clock, interval, limit: 16 * interval);
        _isPostponed = delay > interval;
        _answered.Clear();
        return delay;
    }

    /// <summary>Handles the hello of a member, which may have started after the last round.</summary>
    public void OnHello(BootstrapProtocol bootstrap, MemberId member)
    {
        if (_answered.Add(member))
            AnswerIfPostponed(bootstrap);
    }

    /// <summary>Sends a hello to the sender of the current message. An unexpected node gets none: it may have another group.</summary>
    public void AnswerIfPostponed(BootstrapProtocol bootstrap)
    {
        if (_isPostponed && AddressesOf(bootstrap).Contains(host.Sender.Path.Address))
            Send(bootstrap, host.Sender.Path.Address);
    }

    private IEnumerable<Address> AddressesOf(BootstrapProtocol bootstrap) =>
        bootstrap.Peers.Select(host.Peers.ContactAddressOf).OfType<Address>();

    private void Send(BootstrapProtocol bootstrap, Address peer) =>
        MessageBatcher.Of(host.Context.System).Tell(host.Peers.ReplicaAt(peer), bootstrap.CreateHello(), host.Me);
}
