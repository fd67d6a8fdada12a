using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// The refused copies of members that this replica has recently heard from. They appear in its status, and the requests of their nodes are
/// refused, because the application on such a node may belong to a clone of the cluster.
/// </summary>
internal sealed class KnownCopies(ReplicaContext host)
{
    private const int MaxCopies = 64;

    // A copy repeats its report, or its vote request, within each election timeout. It is forgotten after this many.
    private const int SilentTimeouts = 3;

    private readonly List<Copy> _copies = [];
    private long _lastExpiryTicks = long.MinValue;

    /// <summary>True while there is a <see cref="Warning"/>. Thread-safe.</summary>
    public bool HasWarning => host.Clock.Ticks <= Volatile.Read(ref _lastExpiryTicks);

    /// <summary>See <see cref="GroupStatus.CopyWarning"/>.</summary>
    public string? Warning => HasAny() ? string.Join(' ', _copies.Select(static copy => copy.Text)) : null;

    /// <summary>Records that a member's storage is also in use at another address.</summary>
    public void Record(Identity member, Address copyAt, string memberAt)
    {
        var name = host.Peers.NameOf(member.Member);
        var text = $"The storage of {name} is in use at two addresses. This replica takes {memberAt} for {name}, and refuses {copyAt}. "
            + "Stop the node that runs on the copy.";
        var isNew = !HasAny() || _copies.RemoveAll(copy => copy.Text == text) == 0;
        if (_copies.Count >= MaxCopies)
            return;
        var expiry = host.Clock + (SilentTimeouts * host.Settings.Raft.ElectionTimeoutMax);
        _copies.Add(new Copy(copyAt, text, expiry));
        Volatile.Write(ref _lastExpiryTicks, expiry.Ticks);
        _copies.Sort(static (left, right) => string.CompareOrdinal(left.Text, right.Text));
        if (isNew)
            host.Announce(LogLevel.WarningLevel, text);
    }

    /// <summary>Records that a member is at an address, so no copy is.</summary>
    public void Forget(Address address)
    {
        if (_copies.Count > 0)
            Remove(address);
    }

    /// <summary>Returns true if the current message comes from the node of a copy, and must have no effect.</summary>
    public bool TryRefuse(object message)
    {
        // Raft messages and hellos are judged by their identity, because another member may have taken over the address.
        if (_copies.Count == 0 || message is not ISmrMessage || message is BootstrapHello or GetIdentity or GetStatus
            || !HasAny() || !_copies.Exists(copy => copy.Address.Equals(host.Sender.Path.Address)))
            return false;
        host.Metrics.Drop("copy");
        if (message is CommandBatch commands)
            host.Replies.RefuseAll(commands.Requests);
        else if (message is QueryBatch queries)
            host.Replies.RefuseAll(queries.Requests);
        return true;
    }

    private void Remove(Address address)
    {
        if (_copies.RemoveAll(copy => copy.Address.Equals(address)) > 0 && _copies.Count == 0)
            Volatile.Write(ref _lastExpiryTicks, long.MinValue);
    }

    private bool HasAny()
    {
        _copies.RemoveAll(copy => host.Clock > copy.Expiry);
        return _copies.Count > 0;
    }

    private sealed record Copy(Address Address, string Text, TimeSpan Expiry);
}
