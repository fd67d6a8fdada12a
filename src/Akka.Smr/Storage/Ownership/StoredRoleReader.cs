using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Ownership;

/// <summary>Looks for the role that a node without sites has stored earlier. It reads once for all groups of a storage.</summary>
internal sealed class StoredRoleReader(GroupSettings settings) : UntypedActor
{
    private readonly SnapshotStoreClient _store = new(Context, settings);
    private readonly HashSet<IActorRef> _waiting = [];
    private Result? _known;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Read when _known is not null:
                Sender.Tell(_known, Self);
                break;
            case Read:
                if (_waiting.Count == 0)
                    _store.LoadHighest(JournalIds.SiteRole(settings.NodeName), long.MaxValue, OnRoleLoaded);
                _waiting.Add(Sender);
                break;
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnRoleLoaded(StoreOutcome outcome)
    {
        if (outcome is { Failure: null, Found: null })
            _store.LoadHighest(JournalIds.SiteRoleCopy(settings), long.MaxValue, Answer);
        else
            Answer(outcome);
    }

    private void Answer(StoreOutcome outcome)
    {
        var result = new Result(outcome.Found as SiteState, outcome.Found is null or SiteState ? outcome.Failure : "its format is unknown");
        _known = result.Failure is null ? result : null;
        foreach (var replica in _waiting)
            replica.Tell(result, Self);
        _waiting.Clear();
    }

    /// <summary>Requests a <see cref="Result"/>.</summary>
    internal sealed record Read : ILocalMessage;

    /// <summary>The stored state, or the reason why it cannot be read. Both are null if the node has never belonged to a site.</summary>
    internal sealed record Result(SiteState? State, string? Failure) : ILocalMessage;
}
