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
/// The feed of one life: between the state machine, which has it, and <see cref="FeedActor"/>, which stores and serves it and is there once the group
/// has published something, or somebody asks. The leader has it trimmed.
/// </summary>
internal sealed class ReplicaFeed(IReplicaIncarnation life, string name, CommandHandler requests, ReplicaSnapshots snapshots)
{
    private const int MostChecks = 4096;

    // Schedulers take no wait of more than some weeks.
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

    /// <summary>Whether it is not known yet which events of the last snapshot are missing here.</summary>
    public bool IsCounting => _uncounted > 0 || (!life.IsWitness && _heardUpTo < life.Core.SnapshotId.Index);

    private IActorRef Actor => _actor ??= _host.Context.Watch(_host.Context.ActorBeside(FeedActor.Props(_host.Settings, life.Self), name));

    /// <summary>Whether a message comes from it.</summary>
    public bool IsFrom(IActorRef sender) => sender.Equals(_actor);

    /// <summary>The machine says how far it has come, and what has changed.</summary>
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

    /// <summary>Somebody asks for events.</summary>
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

    /// <summary>This replica may lag, so the objection holds only after it has applied all that was committed before the read.</summary>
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
    /// A snapshot is on the disk. It names chunks, and takes the place of the log, of which they could be made again: so they must be there before it
    /// counts.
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

    /// <summary>Chunks are missing here.</summary>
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

    /// <summary>Has the group let go of what need not be kept, if this replica leads, and looks again when more may be due.</summary>
    public void Trim()
    {
        if (life.Role != RoleKind.Leader || _state.Closed.IsEmpty)
            return;
        var now = life.Core.ClusterTimeAt(_host.Now).Ticks;
        var (upTo, nextLook) = FeedRetention.Judge(_state, _host.Settings.Feed, now);
        if (upTo > 0)
        {
            // Should it be lost, it is proposed again after a while; twice does no harm.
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

    /// <summary>This replica leads now.</summary>
    public void TrimLater() => _host.Me.Tell(ReplicaSignals.TrimFeed.Instance, _host.Me);

    private void Propose(FeedCommand order)
    {
        var command = UserPayload.Encode(_host.Context.System.Serialization, order, PayloadUse.Request, _host.Answers.Form);
        requests.Gate.Add(new Proposal(life.NextNumber(), EntryKind.Command, command));
        requests.FlushLater();
    }
}
