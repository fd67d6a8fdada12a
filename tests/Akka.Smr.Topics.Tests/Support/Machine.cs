using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Store;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests.Support;

/// <summary>The state machine without a replica. The test moves the time, and sends the cleaner's commands itself.</summary>
internal sealed class Machine(int maxGroups = Limits.Groups)
{
    private readonly InMemoryStateMachine _machine = new(Props.Create<TopicsMachine>(maxGroups), TopicsSettings.Reference);
    private long _index;
    private long _ticks;

    /// <summary>The log index of the last command.</summary>
    public long Index => _machine.Position.At.Index.Value;

    public static void Run(Action<Machine> script, int maxGroups = Limits.Groups) => SimulatedWorld.Run(() =>
    {
        script(new Machine(maxGroups));
        return true;
    });

    public T Send<T>(IMessage message)
    {
        var (bytes, id) = (_machine.Encode(message), new EntryId(new LogIndex(++_index), new Term(1)));
        var answer = _machine.IsQuery(message)
            ? _machine.Ask(bytes, _machine.Position)
            : _machine.Run(new Entry(id, EntryKind.VettedCommand.Strict, _ticks, SimulatedWorld.Epoch.Ticks + _ticks, bytes), bytes);
        Assert.Null(answer.FailureMessage);
        return (T)answer.Value!;
    }

    public OffsetResult Produce(PartitionBatch batch) => Send<Produced>(new Produce { Batches = { batch } }).Results[0];

    public FetchedPartition Fetch() =>
        Send<Fetched>(new Fetch { Partitions = { new PartitionPosition { Topic = "t" } }, MaxBytes = 1 << 20 }).Partitions[0];

    public void Clean(TimeSpan after, int steps = 1)
    {
        for (var i = 0; i < steps; i++)
        {
            _ticks += after.Ticks;
            Send<Ack>(new Clean());
        }
    }

    public int RowsIn(params string[] tables) => TablePage.Decode(_machine.Save()[^1]).Changes
        .Count(change => tables.Any(table => change.Row.Key.AsSpan().StartsWith(Bytes($"{table}\0"))));
}
