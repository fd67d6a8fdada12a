using System.Buffers;
using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>
/// A shard of a region that started with one shard. It applies log entries as a replica does, including sessions, timers and effect
/// replies.
/// </summary>
internal sealed class LoggedShard
{
    private readonly ActorSystem _system;
    private readonly Func<InMemoryShard> _make;
    private EntryRunner _runner;

    public LoggedShard(ActorSystem system, Props aggregate, int number, int maxActive = 3)
    {
        (_system, Number) = (system, number);
        _make = () => new InMemoryShard(system, aggregate, new ShardOptions { Number = number, MaxActive = maxActive });
        (Inner, _runner) = Start();
    }

    public int Number { get; }

    public InMemoryShard Inner { get; private set; }

    public TimeSpan Time { get; set; }

    /// <summary>True if <see cref="Tell"/> logs strict entries.</summary>
    public bool IsUpgraded { get; set; }

    public long Index => _runner.Position.At.Index.Value;

    public SessionTable Sessions => _runner.Sessions;

    /// <summary>The pending effects, each with the idempotency key that the effect handler receives.</summary>
    public IReadOnlyList<(WorkId Origin, AggregateEffect Call, string Key)> Calls =>
    [
        .. from open in Inner.Agenda.Effects
           let call = (AggregateEffect)UserPayload.Decode(_system.Serialization, open.Message)!
           let key = IdempotencyKeys.Of(IdempotencyKeys.PrefixOf(_runner.Group), _runner.Forks, open.Id)
           select (open.Id, call, call.Key.Length > 0 ? call.Key : key),
    ];

    /// <summary>The rows that have been written to the table.</summary>
    public List<TableRow> Rows => Inner.Versions.Rows!.Scan([], null, int.MaxValue);

    public static bool IsQuery(object message) => message is ReadTransferChunk or GetShardStats or GetDiskStatus or AggregateQuery;

    /// <summary>
    /// Returns the reply. For a failure, returns an exception with its message. For any other outcome, returns the reply kind.
    /// </summary>
    public object? Tell(object message) => IsQuery(message)
        ? Read(Inner.Copy.Commands.Query(Inner.Encode(message), _runner.Position))
        : Apply(IsUpgraded ? EntryKind.VettedCommand.Strict : EntryKind.VettedCommand, Inner.Encode(message));

    public object? Run(string id, object command) => Tell(new AggregateCommand(id, command));

    public object? Ask(string id, object query) => Tell(new AggregateQuery(id, query));

    /// <summary>Runs a command in a session named by the caller.</summary>
    public object? Run(string id, object command, string session, long sequence) =>
        Apply(EntryKind.VettedSessionCommand, Named(id, command, session, sequence));

    /// <summary>Runs a command in a proxy's session.</summary>
    public object? Run(string id, object command, long session, long sequence) =>
        Apply(EntryKind.VettedSessionCommand,
            new SessionCommand(session, default, sequence, 0, Inner.Encode(new AggregateCommand(id, command))).Encode());

    public object? Recall(string id, object command, string session, long sequence) =>
        _runner.LookUpOutcome(Named(id, command, session, sequence)) is { } outcome ? Read(outcome) : null;

    /// <summary>Decides a command on the applied state, for the position after some other entries.</summary>
    public LoggedDecision Decide(string id, object message, int skipped = 0) => Decide(id, message, out _, skipped);

    /// <summary>Decides a command, and returns the questions that the leader puts to its members.</summary>
    public LoggedDecision Decide(string id, object message, out IReadOnlyList<RequiredMessage> required, int skipped = 0)
    {
        var (runner, command, applied) = (Inner.Copy.Decisions!, new AggregateCommand(id, message), _runner.Position.At.Index);
        var head = new LoggedDecision { At = new EntryId(new LogIndex(applied.Value + 1 + skipped), new Term(1)), Base = applied };
        var (decision, draft) = runner.Decide(command, runner.Decider.Prepare(command, null), null, head, PayloadFormatVersion.Second);
        required = draft?.Required ?? [];
        return decision;
    }

    public object? Apply(LoggedDecision decision) => Apply(EntryKind.Decision, DecisionParts.Split(decision.Encode(), 1)[0]);

    public long OpenSession()
    {
        Apply(EntryKind.OpenSession, []);
        return _runner.Position.At.Index.Value;
    }

    /// <summary>Advances time and returns the reply of the first timer that is due, or null if none is.</summary>
    public object? AdvanceTime(double seconds)
    {
        Time += TimeSpan.FromSeconds(seconds);
        return Apply(EntryKind.TimeDue, []);
    }

    public void Answer((WorkId Origin, AggregateEffect Call, string Key) open, object answer) =>
        Apply(EntryKind.EffectAnswer,
            EffectResult.Encode(open.Origin, Inner.Encode(new AggregateEffectResult(open.Call.Id, answer, open.Call.CreatedAtIndex))));

    /// <summary>Records a restore that has lost nothing, under the given number.</summary>
    public void MarkRestored(long forkIndex)
    {
        _runner.Forks = _runner.Forks.Add(new Fork(_runner.Group, new RestoreIndexGap(_runner.Position.At.Index.Value, forkIndex - 1)), []);
        Inner.Versions.Current.Definition.OnSuccession!(new Succession
        {
            IsRecovery = false,
            Members = [],
            ClusterTimeTicks = 0,
            UtcMicroseconds = 0,
            Revision = 0,
            ForkIndex = forkIndex,
        });
    }

    /// <summary>Returns the parts of a snapshot, as another replica reads them.</summary>
    public IEnumerable<object?> Parts() =>
        Inner.Copy.Declared.Take(part => Inner.Encode(part!)).Select(bytes => UserPayload.Decode(_system.Serialization, bytes));

    /// <summary>Returns the fork in the stored record of the shard's only aggregate.</summary>
    public long StoredFork()
    {
        for (var reader = new ProtoReader(Parts().OfType<ShardPart>().Single().Aggregates.Single().Record); reader.Next();)
        {
            if (reader.Field == 100)
                return reader.Count();
        }

        return 0;
    }

    /// <summary>Restarts from a snapshot, like another replica that has no other data.</summary>
    public void Restart() => RestartFrom(this);

    /// <summary>Restarts from another replica's snapshot and rows.</summary>
    public void RestartFrom(LoggedShard other)
    {
        var (sessions, agenda) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var (parts, digest, before) = (other.Inner.Save(), other.Inner.Digest(), other._runner);
        var (rows, version) = (other.Rows, other.Inner.Versions.ActiveVersion);
        before.Sessions.Save(sessions);
        before.ScheduledWork.Save(agenda);
        (Inner, _runner) = Start();
        Inner.Restore(version);
        rows.ForEach(Inner.Versions.Rows!.Load);
        Inner.Load(parts);
        _runner.Restore(
            before.Position, SessionTable.Load(sessions.WrittenSpan, new SessionOptions()), before.Chain.Saved, agenda.WrittenMemory);
        Inner.TakeEvents();
        Assert.Equal(digest, Inner.Digest());
    }

    private byte[] Named(string id, object command, string session, long sequence) =>
        new SessionCommand(
            0, Encoding.UTF8.GetBytes(SessionNames.Of(id, session)), sequence, 0, Inner.Encode(new AggregateCommand(id, command))).Encode();

    private (InMemoryShard, EntryRunner) Start()
    {
        var inner = _make();
        var runner = new EntryRunner(
            inner.Versions, new SessionOptions())
        { ApplyBackupPart = _ => default, Group = new GroupId(Guid.Empty, Number) };
        inner.Versions.SetRunner(runner);
        return (inner, runner);
    }

    public object? Apply(EntryKind kind, byte[] payload) =>
        Read(_runner.Run(new Entry(new EntryId(_runner.Position.At.Index.Next, new Term(1)), kind, Time.Ticks, 0, payload)));

    private object? Read(in Outcome outcome) => outcome.Kind switch
    {
        ReplyKind.Done => UserPayload.Decode(_system.Serialization, outcome.Payload),
        ReplyKind.Failed => new InvalidOperationException(Encoding.UTF8.GetString(outcome.Payload.Span)),
        var other => other,
    };
}
