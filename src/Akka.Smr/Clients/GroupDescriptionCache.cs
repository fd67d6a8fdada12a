using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// A <see cref="GroupProxy"/>'s copy of the group's description: the handled message types and the limits. The node's own settings apply
/// until the group has answered.
/// </summary>
/// <param name="settings">The group's settings on this node.</param>
/// <param name="routing">The replicas to ask.</param>
/// <param name="backoff">The delays between refreshes until the handled types are known.</param>
/// <param name="budget">Extends those delays while many groups start on this node.</param>
/// <param name="boundNameOf">See <see cref="TypeClassifier"/>.</param>
internal sealed class GroupDescriptionCache(
    GroupSettings settings, ProxyRouting routing, Backoff backoff, RetryBudget budget, Func<Type, string?> boundNameOf)
{
    private TimeSpan _dueAt;
    private TimeSpan _postponedUntil;

    // The types of a follower that may lag. They are good enough to send a query, but not to reject a request.
    private TypeClassifier? _provisional;

    /// <summary>Distinguishes commands from queries; null until a replica has reported the handled types.</summary>
    public TypeClassifier? Classifier { get; private set; }

    /// <summary>The number of commands in a session's window.</summary>
    public int SessionWindow { get; private set; } = settings.Sessions.WindowCommands;

    /// <summary>The maximum size of a serialized message.</summary>
    public int MaxPayloadBytes { get; private set; } = settings.MaxCommandBytes;

    /// <summary>Whether a refresh was sent and no replica has reported the handled types since.</summary>
    public bool IsRefreshing { get; private set; }

    /// <summary>The earliest time of the next <see cref="RefreshIfDue"/>.</summary>
    public TimeSpan NextRefreshAt => IsStarting && _postponedUntil > _dueAt ? _postponedUntil : _dueAt;

    private bool IsStarting => Classifier is null && routing.AwaitsFirstLeader;

    /// <summary>Asks for the description before a request needs it, unless many replicas are starting on this node.</summary>
    public void Prefetch(TimeSpan now)
    {
        if (!IsStarting || budget.TryReserve(now))
            Refresh(now);
    }

    /// <summary>Refreshes the description, unless the last refresh is too recent.</summary>
    public void RefreshIfDue(TimeSpan now)
    {
        if (now >= NextRefreshAt)
            Refresh(now);
    }

    /// <summary>Like <see cref="RefreshIfDue"/>, for waiting requests. Until there is a leader, it keeps to the node's budget.</summary>
    public void RetryIfDue(TimeSpan now)
    {
        if (now < NextRefreshAt)
            return;
        Refresh(now);
        if (IsStarting)
            _postponedUntil = now + budget.Reserve(now, TimeSpan.Zero, limit: 32 * settings.RetryInterval);
    }

    /// <summary>Asks all replicas for the description. Refreshes are rare, and the first answer is as good as any.</summary>
    public void Refresh(TimeSpan now)
    {
        IsRefreshing = true;
        _dueAt = now + (Classifier is null ? backoff.Next() : settings.RetryInterval);
        routing.Broadcast(new DescribeGroup(settings.Name));
    }

    /// <summary>Returns the kind of a message; null if its request must wait for a description.</summary>
    public MessageKind? KindOf(object message) =>
        Classifier?.KindOf(message) ?? (_provisional?.KindOf(message) == MessageKind.Query ? MessageKind.Query : null);

    /// <summary>Applies a description. Returns false if requests must wait for another, because it has no handled types yet.</summary>
    public bool Update(GroupDescription description)
    {
        if (description.MaxPayloadBytes > 0)
            MaxPayloadBytes = Math.Min(settings.MaxCommandBytes, description.MaxPayloadBytes);
        if (description.WindowCommands > 0)
            SessionWindow = description.WindowCommands;
        if (description.Handled.Count == 0)
            return false;
        if (description.MayLag)
        {
            _provisional = Classifier is null ? new TypeClassifier(description.Handled, boundNameOf) : null;
            return _provisional is not null;
        }

        IsRefreshing = false;
        if (Classifier is null || !Classifier.Handled.SequenceEqual(description.Handled))
            Classifier = new TypeClassifier(description.Handled, boundNameOf);
        return true;
    }
}
