using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas;

/// <summary>
/// The event feed of one incarnation. It connects the state machine, which owns the feed's state, to <see cref="FeedActor"/>, which stores
/// and serves the events. That actor is created on the first event or read. On the leader, this class also proposes trims.
/// </summary>
internal sealed class ReplicaFeed(IReplicaIncarnation life, string name, CommandHandler requests, ReplicaSnapshots snapshots)
{
    private const int MostChecks = 4096;

    // Schedulers do not accept delays of more than a few weeks.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    private readonly ReplicaContext _host = life.Host;
    private IActorRef? _actor;
    private FeedState _state = FeedState.Empty;
    private long _trimmedTo;
    private TimeSpan _trimmedAt;
    private LogIndex _heardUpTo;
    private int _uncounted;

    // Reads that are answered when the state machine has applied a read index, in the order of those indexes.
    private readonly Queue<(LogIndex Index, ServeEvents Reader)> _checks = [];

    /// <summary>True while it is not yet known which events of the last snapshot are missing on this replica.</summary>
    public bool IsCounting => _uncounted > 0 || (!life.IsWitness && _heardUpTo < life.Core.SnapshotId.Index);

    private IActorRef Actor => _actor ??= _host.Context.Watch(_host.Context.ActorBeside(FeedActor.Props(_host.Settings, life.Self), name));

    /// <summary>Returns true if the sender is the feed actor.</summary>
    public bool IsFrom(IActorRef sender) => sender.Equals(_actor);

    /// <summary>Handles the state machine's progress and its changes to the feed.</summary>
    public void Hear(EntriesApplied applied)
    {
        _heardUpTo = applied.UpTo;
        if (applied.Feed is { } news)
            Hear(news);
        FinishChecks();
    }

    private void Hear(FeedUpdated news)
    {
        if (news.IsRestored)
            _uncounted++;
        var mayBeDue = news.Closed.Count > 0 || news.IsRestored || news.State.Subscriptions != _state.Subscriptions;
        _state = news.State;
        Actor.Tell(news, _host.Me);
        if (mayBeDue)
            Trim();
    }

    /// <summary>See <see cref="EventsCounted"/>.</summary>
    public void Counted() => _uncounted--;

    /// <summary>Handles a request for events.</summary>
    public void Read(ReadEvents question)
    {
        var reader = new ServeEvents(question, _host.Sender, life.Leader is not null && life.OwnGroup != default);
        if (life.IsWitness)
            SendElsewhere(reader);
        else if (ObjectionTo(question) is null)
            Actor.Tell(reader, _host.Me);
        else if (reader.IsFollowing && _checks.Count < MostChecks)
            requests.Queries.WhenCurrent(index => Check(reader, index));
        else
            SendElsewhere(reader);
    }

    /// <summary>
    /// Returns the error reply for a request, or null. This replica may lag, so the error is final only after it has applied everything
    /// that was committed before the read.
    /// </summary>
    private EventsPage? ObjectionTo(ReadEvents question)
    {
        if (question.ChecksPosition && question.After > _state.Last)
            return new EventsPage(question.Id, EventsAnswer.BeyondEnd, _state.Last + 1, default);
        return question.Subscription.Length > 0 && !_state.Subscriptions.ContainsKey(question.Subscription)
            ? new EventsPage(question.Id, EventsAnswer.NotSubscribed, _state.First, default)
            : null;
    }

    private void Check(ServeEvents reader, LogIndex? readIndex)
    {
        if (readIndex is { } index)
            _checks.Enqueue((index, reader));
        else
            SendElsewhere(reader);
        FinishChecks();
    }

    private void FinishChecks()
    {
        while (_checks.TryPeek(out var check) && check.Index <= _heardUpTo)
        {
            _checks.Dequeue();
            if (ObjectionTo(check.Reader.Question) is { } objection)
                check.Reader.Asker.Tell(objection, _host.Me);
            else
                Actor.Tell(check.Reader, _host.Me);
        }
    }

    private void SendElsewhere(ServeEvents reader) =>
        reader.Asker.Tell(new EventsPage(reader.Question.Id, EventsAnswer.NotHere, 0, default), _host.Me);

    /// <summary>
    /// Handles a stored snapshot. It refers to chunks and replaces the log from which they could be rebuilt, so it counts as taken only
    /// once those chunks are stored.
    /// </summary>
    public void SnapshotStored(SnapshotMeta snapshot)
    {
        if (_actor is null)
            life.Step(Input.SnapshotTaken(snapshot));
        else
            _actor.Tell(new StoreChunks(snapshot), _host.Me);
    }

    public void ChunksStored(ChunksStored stored)
    {
        if (stored.Failure is { } failure)
            snapshots.Failed(new Storage.Snapshots.SnapshotNotStored(stored.Snapshot.Id, failure));
        else
            life.Step(Input.SnapshotTaken(stored.Snapshot));
    }

    /// <summary>Sends the other replicas to the feed actor, so that it can fetch missing chunks.</summary>
    public void SayWhoElse()
    {
        var others = new List<IActorRef>();
        foreach (var member in life.Core.Configuration is { } configuration ? configuration.Members : [])
        {
            if (member.Identity != life.Self && member.Kind != MemberKind.Witness && _host.Book.ReplicaOf(member.Identity) is { } replica)
                others.Add(replica);
        }

        Actor.Tell(new OtherReplicas(others), _host.Me);
    }

    /// <summary>On the leader, proposes trimming the events that need not be retained, and schedules the next check.</summary>
    public void Trim()
    {
        if (life.Role != RoleKind.Leader || _state.Closed.IsEmpty)
            return;
        var now = life.Core.ClusterTimeAt(_host.Now).Ticks;
        var (upTo, nextLook) = FeedRetention.Judge(_state, _host.Settings.Feed, now);
        if (upTo > 0)
        {
            // A lost proposal is repeated after a delay. Trimming is idempotent.
            nextLook = _host.Settings.RequestTimeout;
            if (upTo > _trimmedTo || _host.Clock >= _trimmedAt + nextLook)
            {
                (_trimmedTo, _trimmedAt) = (upTo, _host.Clock);
                Propose(new FeedCommand(FeedAction.Trim, "", upTo));
            }
        }

        var signal = ReplicaSignals.TrimFeed.Instance;
        if (nextLook < TimeSpan.MaxValue)
            _host.Timers.StartSingleTimer(signal, signal, nextLook < LongestWait ? nextLook : LongestWait);
    }

    /// <summary>Schedules a trim when this replica becomes the leader.</summary>
    public void TrimLater() => _host.Me.Tell(ReplicaSignals.TrimFeed.Instance, _host.Me);

    private void Propose(FeedCommand order)
    {
        var command = UserPayload.Encode(_host.Context.System.Serialization, order, PayloadUse.Request, _host.Answers.Form);
        requests.Gate.Add(new Proposal(life.NextNumber(), EntryKind.Command, command));
        requests.FlushLater();
    }
}
